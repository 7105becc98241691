/**
 * Computes a router's health. {@link dev.clockwise.router.monitor.HealthMonitor} collects the current problems, and
 * {@code ImpactCalculator} determines the share of keys that each one affects.
 */
@NullMarked
package dev.clockwise.router.monitor;

import org.jspecify.annotations.NullMarked;
