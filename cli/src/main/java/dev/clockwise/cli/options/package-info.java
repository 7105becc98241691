/**
 * Options shared by several subcommands. {@code TopologyOptions} turns {@code -t}, {@code --nodes} and
 * {@code --placement} into a {@code NamedTopology}. {@code CopiesOption} implements {@code -n}, {@code NumericOptions}
 * parses bounded numbers, and {@code NameSuggestions} suggests corrections for typos.
 */
@NullMarked
package dev.clockwise.cli.options;

import org.jspecify.annotations.NullMarked;
