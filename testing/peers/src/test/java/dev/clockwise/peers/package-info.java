/** Checks that each dialect gives the same owners as the real program, for random server lists and keys. */
@NullMarked
package dev.clockwise.peers;

import org.jspecify.annotations.NullMarked;
