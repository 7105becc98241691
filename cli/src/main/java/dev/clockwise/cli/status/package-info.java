/**
 * The {@code status} subcommand. {@code StatusCommand} reads each router's {@code FleetStatus}, and {@code StatusText}
 * renders it. The routers derive the advice: {@code CombinedAdvice} merges theirs, and {@code RouterComparison} adds
 * what only their differences show.
 */
@NullMarked
package dev.clockwise.cli.status;

import org.jspecify.annotations.NullMarked;
