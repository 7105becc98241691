/** The load that running routers measure, and what a change of the topology would make of it. */
@NullMarked
package dev.clockwise.cli.load;

import org.jspecify.annotations.NullMarked;
