/**
 * The boundary between command code and the nodes. {@link dev.clockwise.router.backend.Backend} is the interface, and
 * {@link dev.clockwise.router.backend.AbstractBackend} has what its implementations share.
 */
@NullMarked
package dev.clockwise.router.backend;

import org.jspecify.annotations.NullMarked;
