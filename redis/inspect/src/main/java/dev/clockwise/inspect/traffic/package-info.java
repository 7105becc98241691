/** Analyzes a server's keys and MONITOR output to predict which commands survive sharding. */
@NullMarked
package dev.clockwise.inspect.traffic;

import org.jspecify.annotations.NullMarked;
