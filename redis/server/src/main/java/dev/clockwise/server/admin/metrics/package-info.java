/**
 * The Prometheus metrics. {@code RouterMetrics} takes a {@code ClusterScrape} of each fleet, from which
 * {@code MetricsScrape} builds the metrics that it defines.
 */
@NullMarked
package dev.clockwise.server.admin.metrics;

import org.jspecify.annotations.NullMarked;
