/**
 * Real threads and sockets. {@code EventLoops} implements {@code node.Environment} with Netty's epoll or NIO transport,
 * and {@code NettyVersion} checks the Netty that the application provides. Simulations replace this package.
 */
@NullMarked
package dev.clockwise.router.transport;

import org.jspecify.annotations.NullMarked;
