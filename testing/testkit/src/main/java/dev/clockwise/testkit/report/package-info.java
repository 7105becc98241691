/**
 * JUnit listeners that record, for the summary of {@code ./verify}, what each test class has cost and which tests were
 * skipped. They write to the directory that the variable {@code CLOCKWISE_REPORT} names, and do nothing without it.
 */
@NullMarked
package dev.clockwise.testkit.report;

import org.jspecify.annotations.NullMarked;
