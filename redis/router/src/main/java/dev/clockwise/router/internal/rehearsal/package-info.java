/**
 * The rehearsal of a fleet with one node: routers record the commands that would fail on several nodes, and keep the
 * records at the server, where a move reads them before it adds nodes. See specs/formats/rehearsal-v1.md.
 */
@NullMarked
package dev.clockwise.router.internal.rehearsal;

import org.jspecify.annotations.NullMarked;
