/**
 * The router's health model. {@link dev.clockwise.server.health.HealthMonitor} collects the current problems, and
 * {@code ImpactCalculator} determines the share of keys that each one affects. The resulting
 * {@link dev.clockwise.server.health.Health} is exposed by the admin endpoints and metrics.
 */
@NullMarked
package dev.clockwise.server.health;

import org.jspecify.annotations.NullMarked;
