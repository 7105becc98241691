/**
 * The verb {@code up}, which starts the router of the module {@code server}. {@code UpCommand} serves one topology: a file,
 * nodes given inline ({@code FixedTopologySource}) or a demo ({@code EmbeddedNodes}). {@code ServedDocument} serves the
 * clusters of {@code -c FILE}. {@code PageAddress} tells where the page is. {@code EndSignal} waits for Ctrl-C.
 */
@NullMarked
package dev.clockwise.cli.up;

import org.jspecify.annotations.NullMarked;
