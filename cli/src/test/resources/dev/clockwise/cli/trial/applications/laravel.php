<?php
// Laravel with the Redis settings of a new application: the queue is in database 0, and the cache is in database 1.
// With the argument "work", it runs the worker of "artisan queue:work".

foreach (['Container', 'Events', 'Redis', 'Cache', 'Queue'] as $component) {
    require "Illuminate/$component/autoload.php";
}
require __DIR__ . '/requests.php';

class RecordJob
{
    public function fire($job, $id): void
    {
        file_put_contents(getenv('JOB_LOG'), "$id\n", FILE_APPEND);
        $job->delete();
    }
}

class ExitOnError implements Illuminate\Contracts\Debug\ExceptionHandler
{
    public function report(Throwable $e) { echo $e; exit(1); }
    public function shouldReport(Throwable $e) { return true; }
    public function render($request, Throwable $e) {}
    public function renderForConsole($output, Throwable $e) {}
}

$app = new Illuminate\Container\Container();
$server = ['host' => '127.0.0.1', 'port' => getenv('REDIS_PORT')];
$app['redis'] = new Illuminate\Redis\RedisManager($app, 'phpredis', [
    'options' => ['cluster' => 'redis', 'prefix' => 'laravel_database_'],
    'default' => $server + ['database' => '0'],
    'cache' => $server + ['database' => '1'],
]);
$cache = new Illuminate\Cache\Repository(new Illuminate\Cache\RedisStore($app['redis'], 'laravel_cache', 'cache'));
$queue = new Illuminate\Queue\Capsule\Manager($app);
$queue->addConnection(['driver' => 'redis', 'connection' => 'default', 'queue' => 'default', 'retry_after' => 90]);

if (in_array('work', $argv)) {
    $events = new Illuminate\Events\Dispatcher($app);
    $worker = new Illuminate\Queue\Worker($queue->getQueueManager(), $events, new ExitOnError(), fn () => false);
    exit($worker->setCache($cache)->daemon('default', 'default', new Illuminate\Queue\WorkerOptions()));
}

$keys = fn ($ids) => array_map(fn ($id) => "page:$id", $ids);
serve(
    set: function ($value, ...$ids) use ($cache, $keys) {
        check($cache->putMany(array_fill_keys($keys($ids), $value), 3600));
        check(!$cache->add("page:$ids[0]", 'already cached', 3600)); // a script
    },
    get: fn (...$ids) => array_values($cache->many($keys($ids))),
    delete: fn (...$ids) => $cache->deleteMultiple($keys($ids)),
    enqueue: function ($id) use ($queue) {
        $id % 2
            ? $queue->getConnection()->later(1, 'RecordJob', $id)
            : $queue->getConnection()->push('RecordJob', $id);
    },
);
