# Rails' Redis cache store, whose keys have no namespace. By default it would hide errors.
require "active_support"
require "active_support/core_ext"
require "json"

$stdout.sync = true
cache = ActiveSupport::Cache.lookup_store(
  :redis_cache_store,
  url: "redis://127.0.0.1:#{ENV.fetch("REDIS_PORT")}/0",
  error_handler: ->(exception:, **) { raise exception }
)
keys = ->(ids) { ids.map { |id| "views/products/#{id}" } }

$stdin.each_line do |line|
  result =
    case line.split
    in ["set", value, *ids] then cache.write_multi(keys[ids].index_with(value))
    in ["get", *ids] then cache.read_multi(*keys[ids]).values_at(*keys[ids])
    in ["delete", *ids] then cache.delete_multi(keys[ids])
    end
  puts "ok #{JSON.generate(result)}"
end
