/**
 * The {@code clockwise} command. {@code Clockwise} starts it, lists the verbs and prints errors.
 *
 * <p>Each verb has a package of its name. There a <em>Command</em> reads the options and makes a <em>Report</em>. The
 * classes <em>Text</em> and <em>Json</em> only print that report. So the text of {@code plan} is made in {@code plan.PlanText}.
 *
 * <p>Verbs share {@code options}, {@code keys} (reading keys), {@code files} (writing files), {@code terminal} and {@code
 * log}. Numbers and plurals are written by {@link dev.clockwise.topology.text.Wording}.
 */
@NullMarked
package dev.clockwise.cli;

import org.jspecify.annotations.NullMarked;
