/** {@code clockwise accept}: declares that the server at a node's address is that node's. */
@NullMarked
package dev.clockwise.cli.accept;

import org.jspecify.annotations.NullMarked;
