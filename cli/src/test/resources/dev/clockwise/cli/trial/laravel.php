<?php
// Uses Laravel's cache and queue with the Redis settings of a new application: the queue is in database 0, and the
// cache is in database 1. The line "clear" clears the cache, and prints what is left.

foreach (['Container', 'Redis', 'Cache', 'Queue'] as $component) {
    require "Illuminate/$component/autoload.php";
}

function check(bool $condition, string $description): void
{
    if (!$condition) {
        throw new RuntimeException("failed: $description");
    }
}

$app = new Illuminate\Container\Container();
$server = ['host' => '127.0.0.1', 'port' => $argv[1]];
$redis = new Illuminate\Redis\RedisManager($app, 'phpredis', [
    'options' => ['cluster' => 'redis', 'prefix' => 'laravel_database_'],
    'default' => $server + ['database' => '0'],
    'cache' => $server + ['database' => '1'],
]);
$cache = new Illuminate\Cache\Repository(new Illuminate\Cache\RedisStore($redis, 'laravel_cache', 'cache'));
$queue = new Illuminate\Queue\RedisQueue($redis, 'default', 'default', 90);
$queue->setContainer($app);

const BACKLOG = 20;
for ($i = 0; $i < BACKLOG; $i++) {
    $queue->push('SendMail', $i);
}

$pages = [];
for ($round = 0; ($line = fgets(STDIN)) !== false; $round++) {
    if (trim($line) === 'clear') {
        try {
            $cache->flush();
        } catch (RedisException $refusal) {
            echo $refusal->getMessage(), "\n";
        }
        echo 'left: ', count(array_filter($cache->many(array_keys($pages)))), ' pages, ', $queue->size(), " jobs\n";
        continue;
    }
    check(!$pages || $cache->many(array_keys($pages)) === $pages, 'the pages of the last round are cached');
    for ($i = 0; $i < 30; $i++) {
        $pages["page:$i"] = [$round, $i];
    }
    check($cache->putMany($pages, 600), 'putMany');
    check($cache->increment('rounds') === $round + 1, 'increment');
    check($cache->add('once', 'x', 600) === ($round === 0), 'add');
    $queue->push('SendMail', BACKLOG + $round);
    $job = $queue->pop();
    check($job->payload()['data'] === $round, 'jobs arrive once and in order');
    $job->delete();
    echo "ok\n";
}
