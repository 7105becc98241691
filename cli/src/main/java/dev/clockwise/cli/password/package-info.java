/** The {@code password} subcommand, which hashes a password for the router's configuration file. */
@NullMarked
package dev.clockwise.cli.password;

import org.jspecify.annotations.NullMarked;
