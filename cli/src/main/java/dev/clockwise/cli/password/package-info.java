/**
 * The verb {@code password}. {@code PasswordCommand} reads a password and prints its hash for a server document.
 */
@NullMarked
package dev.clockwise.cli.password;

import org.jspecify.annotations.NullMarked;
