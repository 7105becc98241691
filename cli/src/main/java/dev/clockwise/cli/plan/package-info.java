/**
 * The verb {@code plan}.
 */
@NullMarked
package dev.clockwise.cli.plan;

import org.jspecify.annotations.NullMarked;
