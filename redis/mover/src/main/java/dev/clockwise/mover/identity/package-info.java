/**
 * A command's access to the marks that say whose data a server has. {@code ServerIdentities} verifies them,
 * {@code ServerAcceptance} replaces one, and {@code OwnerRecords} records a published change of owners in them.
 */
@NullMarked
package dev.clockwise.mover.identity;

import org.jspecify.annotations.NullMarked;
