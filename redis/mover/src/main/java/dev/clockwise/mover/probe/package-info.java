/**
 * Queries the servers for the facts on which the checks before a change decide: the versions that they have seen, the
 * effect of new addresses and databases, and the records of a rehearsal.
 */
@NullMarked
package dev.clockwise.mover.probe;

import org.jspecify.annotations.NullMarked;
