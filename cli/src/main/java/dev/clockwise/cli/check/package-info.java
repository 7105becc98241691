/**
 * The {@code check} subcommand. {@code CheckCommand} parses the options into a {@code CheckInput}, each {@code Check}
 * produces findings from it, and {@code CheckText} or {@code CheckJson} renders the {@code CheckReport}.
 *
 * <p>To add a finding, declare it in {@code FindingName}, return it from the relevant check, and update the table in
 * {@code docs/reference/findings.md}. To add a check, use {@code ModuloCheck} and its test as a template and register the class
 * in {@code Check.all}.
 */
@NullMarked
package dev.clockwise.cli.check;

import org.jspecify.annotations.NullMarked;
