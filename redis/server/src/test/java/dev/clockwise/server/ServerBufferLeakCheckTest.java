package dev.clockwise.server;

import dev.clockwise.router.testing.BufferLeakCheckTest;

/** Checks that this module's build enables the buffer leak check, too. */
class ServerBufferLeakCheckTest extends BufferLeakCheckTest {}
