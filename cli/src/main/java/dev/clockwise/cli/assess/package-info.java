/** The {@code assess} command. */
@NullMarked
package dev.clockwise.cli.assess;

import org.jspecify.annotations.NullMarked;
