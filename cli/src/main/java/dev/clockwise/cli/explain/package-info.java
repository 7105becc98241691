/**
 * The {@code explain} subcommand. {@code ExplainCommand} obtains an {@link dev.clockwise.Explanation} and
 * {@code ExplainText} renders it. JSON output comes from {@code ExplanationJson} in the {@code topology} module, which
 * the router's admin API also uses.
 */
@NullMarked
package dev.clockwise.cli.explain;

import org.jspecify.annotations.NullMarked;
