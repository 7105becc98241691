/**
 * The verb {@code balance}.
 */
@NullMarked
package dev.clockwise.cli.balance;

import org.jspecify.annotations.NullMarked;
