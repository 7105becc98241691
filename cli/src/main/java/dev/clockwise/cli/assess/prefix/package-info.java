/**
 * Decides which key prefixes of one server can be sharded. {@code PrefixAnalysis} proposes prefixes, and
 * {@code ChoiceAnalysis} judges the user's own choice.
 */
@NullMarked
package dev.clockwise.cli.assess.prefix;

import org.jspecify.annotations.NullMarked;
