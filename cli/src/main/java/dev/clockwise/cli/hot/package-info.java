/**
 * The verb {@code hot}. {@code AdminOption} asks routers, and each answer is a {@code RouterLoad}. {@code HotReport} adds them
 * up, and {@code HotText} or {@code HotJson} prints it.
 */
@NullMarked
package dev.clockwise.cli.hot;

import org.jspecify.annotations.NullMarked;
