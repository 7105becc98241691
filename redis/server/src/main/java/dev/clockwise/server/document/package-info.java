/**
 * The settings of a server. Begin at {@code ServerDocument}: it holds each {@code Cluster} and the
 * {@code AdminSettings}. {@code ServerReader} and {@code ClusterReader} read them, one {@code Section} at a time.
 * {@code Quantities} reads sizes and durations.
 */
@NullMarked
package dev.clockwise.server.document;

import org.jspecify.annotations.NullMarked;
