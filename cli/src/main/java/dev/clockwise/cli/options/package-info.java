/**
 * Options that several verbs have. {@code TopologyOptions} turns {@code -t}, {@code --nodes} and {@code --placement} into
 * a {@code NamedTopology}. {@code CopiesOption} is {@code -n}. {@code Numbers} reads a number within limits. {@code
 * NearNames} suggests a name after a typing error.
 */
@NullMarked
package dev.clockwise.cli.options;

import org.jspecify.annotations.NullMarked;
