/**
 * The only door to the router's connections. {@code Nodes} opens them under one version. A {@code Line} is one connection
 * and gives futures. A {@code Visit} is a line that waits. {@code Stop} says why work at a node ends.
 * {@code RunningRouter} tells what a router in this process serves.
 */
@NullMarked
package dev.clockwise.mover.line;

import org.jspecify.annotations.NullMarked;
