/**
 * The {@code up} subcommand, which starts the router implemented in the {@code server} module. {@code UpCommand} serves
 * a single topology, and {@code ServerDocumentRunner} serves a configuration file given with {@code -c}.
 *
 * <p>The remaining classes support demos. {@code EmbeddingSource} reads a topology file and uses
 * {@code EmbeddedServers} to start local Redis servers for its nodes. A move requests more servers through
 * {@code ProvisioningClient} and {@code ProvisioningSocket}. {@code DemoTraffic} generates load.
 */
@NullMarked
package dev.clockwise.cli.up;

import org.jspecify.annotations.NullMarked;
