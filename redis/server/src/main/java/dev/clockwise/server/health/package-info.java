/**
 * The health model of all backends. {@link dev.clockwise.server.health.HealthMonitor} collects the problems that a router
 * knows, and {@code ImpactCalculator} asks the router's key policy which share of the keys each one affects. The result is a
 * {@link dev.clockwise.server.health.Health}, which the admin shows in every report.
 */
@NullMarked
package dev.clockwise.server.health;

import org.jspecify.annotations.NullMarked;
