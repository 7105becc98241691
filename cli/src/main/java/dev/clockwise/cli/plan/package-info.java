/**
 * The {@code plan} subcommand.
 *
 * <p>{@code PlanCommand} builds the new topology with {@code ChangeOptions}, computes the
 * {@link dev.clockwise.Movement}, and counts the user's keys with {@code MovedKeyCounts}. {@code AskOption} checks live
 * nodes for stale values. {@code PlanAnalysis} combines the results into a {@code PlanReport}, which {@code PlanText},
 * {@code PlanJson} and {@code PlanPage} render. Other subcommands show a plan through {@code ChangePlan}.
 */
@NullMarked
package dev.clockwise.cli.plan;

import org.jspecify.annotations.NullMarked;
