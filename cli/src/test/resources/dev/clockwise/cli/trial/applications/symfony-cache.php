<?php
// A Symfony cache pool. With the argument "tags" it is tag-aware, and deletes items only by invalidating their tags.

use Symfony\Component\Cache\Adapter\RedisAdapter;
use Symfony\Component\Cache\Adapter\RedisTagAwareAdapter;

require 'Symfony/Component/Cache/autoload.php';
require __DIR__ . '/requests.php';

$tagged = in_array('tags', $argv);
$redis = RedisAdapter::createConnection('redis://127.0.0.1:' . getenv('REDIS_PORT'));
// The framework gives each pool a namespace like these: ten characters of a hash in Base64.
$pool = $tagged ? new RedisTagAwareAdapter($redis, 'x7Kq+2mZb0') : new RedisAdapter($redis, 'Nf3-aT9cWe');
$keys = fn ($ids) => array_map(fn ($id) => "product.$id", $ids);

serve(
    set: function ($value, ...$ids) use ($pool, $keys, $tagged) {
        foreach ($pool->getItems($keys($ids)) as $key => $item) {
            check($pool->saveDeferred(($tagged ? $item->tag([$key, 'catalog']) : $item)->set($value)));
        }
        check($pool->commit());
    },
    get: function (...$ids) use ($pool, $keys) {
        $items = iterator_to_array($pool->getItems($keys($ids)));
        return array_map(fn ($key) => $items[$key]->get(), $keys($ids));
    },
    delete: fn (...$ids) => check($tagged ? $pool->invalidateTags($keys($ids)) : $pool->deleteItems($keys($ids))),
);
