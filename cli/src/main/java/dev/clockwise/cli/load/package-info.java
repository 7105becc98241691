/** Measures node load through running routers and forecasts it after a topology change. */
@NullMarked
package dev.clockwise.cli.load;

import org.jspecify.annotations.NullMarked;
