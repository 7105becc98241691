/**
 * What Redis and its clients say to each other, in Netty's buffers. {@code resp} finds and writes frames.
 * {@code command} knows each command and its keys. {@code Limits} bounds the memory that a peer can ask for. After a
 * {@code ProtocolException}, close the connection. Nothing here blocks, starts a thread or reads a clock.
 */
@NullMarked
package dev.clockwise.wire;

import org.jspecify.annotations.NullMarked;
