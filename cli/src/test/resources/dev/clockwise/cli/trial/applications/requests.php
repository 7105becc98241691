<?php
// Answers the requests on standard input. Warnings are fatal, because the session handler reports failures that way.

set_error_handler(fn ($level, $message) => throw new ErrorException($message), E_WARNING | E_USER_WARNING | E_NOTICE);

function check(bool $succeeded): void
{
    if (!$succeeded) {
        throw new RuntimeException('the call returned false');
    }
}

function serve(callable ...$handlers): void
{
    while (($line = fgets(STDIN)) !== false) {
        $words = explode(' ', trim($line));
        $result = $handlers[$words[0]](...array_slice($words, 1));
        // After an echo, PHP would refuse to start a session.
        fwrite(STDOUT, 'ok ' . json_encode($result) . "\n");
    }
}
