/** {@code clockwise status}: {@code StatusCommand} asks routers for {@code /status}, and {@code StatusText} prints it. */
@NullMarked
package dev.clockwise.cli.status;

import org.jspecify.annotations.NullMarked;
