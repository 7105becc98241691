/** Configurations of other systems, read as topologies: what {@code clockwise import} does. */
@NullMarked
package dev.clockwise.imports;

import org.jspecify.annotations.NullMarked;
