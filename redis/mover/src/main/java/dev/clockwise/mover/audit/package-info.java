/**
 * Stray keys: keys that lie on a server that does not own them. {@code Audit} counts them, and {@code Removal} deletes them.
 * {@code CopyComparison} finds the {@code Divergence} of replicas, and {@code Repair} ends it. A removal first checks what the routers serve, so that it never follows a wrong file.
 */
@NullMarked
package dev.clockwise.mover.audit;

import org.jspecify.annotations.NullMarked;
