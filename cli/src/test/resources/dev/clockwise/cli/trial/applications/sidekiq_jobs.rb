# Sidekiq with two queues. With the argument "work", it runs the "sidekiq" command, which loads this file again.
require "sidekiq"

$stdout.sync = true
ENV["REDIS_URL"] = "redis://127.0.0.1:#{ENV.fetch("REDIS_PORT")}/0"
Redis.silence_deprecations = true

class RecordJob
  include Sidekiq::Worker

  def perform(id)
    File.write(ENV.fetch("JOB_LOG"), "#{id}\n", mode: "a")
  end
end

return if Sidekiq.server?

exec("sidekiq", "-r", __FILE__, "-q", "critical", "-q", "default") if ARGV.include?("work")

$stdin.each_line do |line|
  id = Integer(line.split.last)
  job = RecordJob.set(queue: id.odd? ? "critical" : "default")
  id % 3 == 2 ? job.perform_in(1, id) : job.perform_async(id)
  puts "ok null"
rescue Redis::BaseError => error
  puts "ok #{error.inspect.to_json}"
end
