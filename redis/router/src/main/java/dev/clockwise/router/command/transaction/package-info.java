/** WATCH, MULTI and EXEC. */
@NullMarked
package dev.clockwise.router.command.transaction;

import org.jspecify.annotations.NullMarked;
