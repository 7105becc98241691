<?php
// PHP's sessions in database 2. The handler opens a connection for each session.

require __DIR__ . '/requests.php';

ini_set('session.save_handler', 'redis');
ini_set('session.save_path', 'tcp://127.0.0.1:' . getenv('REDIS_PORT') . '?database=2');

function inSessions(array $ids, callable $action): array
{
    return array_map(function ($id) use ($action) {
        session_id(md5($id));
        check(session_start());
        $result = $action();
        session_write_close();
        return $result;
    }, $ids);
}

serve(
    set: fn ($value, ...$ids) => inSessions($ids, fn () => $_SESSION['cart'] = $value),
    get: fn (...$ids) => inSessions($ids, fn () => $_SESSION['cart'] ?? null),
    delete: fn (...$ids) => inSessions($ids, fn () => check(session_destroy())),
);
