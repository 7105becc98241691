/**
 * Samples a server's commands with MONITOR ({@code LiveMonitor}), and turns them into operations with their keys
 * ({@code TrafficAnalyzer}), from which a check predicts the commands that a change would break.
 */
@NullMarked
package dev.clockwise.mover.traffic;

import org.jspecify.annotations.NullMarked;
