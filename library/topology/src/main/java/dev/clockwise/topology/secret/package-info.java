/** Reloads passwords and certificates from files. Internal to Clockwise. */
@NullMarked
package dev.clockwise.topology.secret;

import org.jspecify.annotations.NullMarked;
