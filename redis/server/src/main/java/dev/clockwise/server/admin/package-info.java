/**
 * The router's admin HTTP API. {@code AdminServer} checks each request with {@code AdminAccessControl} and dispatches
 * it to the {@code AdminEndpoint} for its path. Endpoints read router state through {@code AdminContext}. The
 * Prometheus metrics are defined in {@code MetricsScrape}.
 */
@NullMarked
package dev.clockwise.server.admin;

import org.jspecify.annotations.NullMarked;
