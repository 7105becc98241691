/**
 * The verb {@code up}, which starts the router of the module {@code server}. {@code UpCommand} serves one topology: a file,
 * nodes given inline ({@code FixedTopologySource}) or a demo ({@code DemoTopology}). {@code ServedDocument} serves the
 * clusters of {@code -c FILE}. {@code PageAddress} reports where the page is. {@code Traffic} is a client for demos.
 * {@code EmbeddingSource} reads every topology file, and gives one of {@code EmbeddedServers} to each node that wants it.
 * A move orders its servers by a {@code ServerOrder}, at the {@code ServerDesk}. {@code ReplicasOption} checks
 * {@code --replicas}.
 */
@NullMarked
package dev.clockwise.cli.up;

import org.jspecify.annotations.NullMarked;
