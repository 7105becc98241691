/**
 * Sends commands to nodes over the router's connections, with their passwords, TLS and fence. {@code Nodes} opens them under
 * one version. {@code AsyncNodeClient} returns futures, and {@code BlockingNodeClient} waits. Both fail with
 * {@code MoveException}. {@code RunningRouter} is a view of a router in this process.
 */
@NullMarked
package dev.clockwise.inspect.client;

import org.jspecify.annotations.NullMarked;
