/**
 * The verb {@code up}, which starts the router of the module {@code server}. {@code UpCommand} serves one topology: a file,
 * nodes given inline ({@code FixedTopologySource}) or a demo ({@code DemoTopology}). {@code ServedDocument} serves the
 * clusters of {@code -c FILE}. {@code PageAddress} tells where the page is. {@code EndSignal} waits for Ctrl-C.
 * {@code EmbeddingSource} reads every topology file, and gives one of {@code EmbeddedServers} to each node that wants it.
 */
@NullMarked
package dev.clockwise.cli.up;

import org.jspecify.annotations.NullMarked;
