/**
 * The {@code audit} subcommand. {@code AuditCommand} runs {@link dev.clockwise.mover.audit.Audit} and prompts before
 * changing data. {@code AuditText} and {@code AuditJson} render the {@code AuditReport}.
 */
@NullMarked
package dev.clockwise.cli.audit;

import org.jspecify.annotations.NullMarked;
