/**
 * {@code clockwise check}: the production checklist. {@code CheckCommand} reads the options into a {@code CheckInput}.
 * Each {@code Check} turns it into findings. {@code CheckText} and {@code CheckJson} print the {@code CheckReport}.
 *
 * <p>To add a finding: name it in {@code FindingName}, return it from the check of its topic, and add its row to {@code
 * docs/checklist.md}, with the same words and order.
 * For a new topic, copy {@code ModuloCheck} and its test, and list the class in {@code Check.all}.
 */
@NullMarked
package dev.clockwise.cli.check;

import org.jspecify.annotations.NullMarked;
