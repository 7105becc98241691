/** Runs the example on embedded H2 databases. An application needs nothing from this package. */
@NullMarked
package dev.clockwise.example.jdbc.demo;

import org.jspecify.annotations.NullMarked;
