/**
 * The verb {@code audit}. {@code AuditCommand} runs {@link dev.clockwise.mover.audit.Audit} and asks before it removes.
 * {@code AuditText} and {@code AuditJson} render one {@code AuditReport}.
 */
@NullMarked
package dev.clockwise.cli.audit;

import org.jspecify.annotations.NullMarked;
