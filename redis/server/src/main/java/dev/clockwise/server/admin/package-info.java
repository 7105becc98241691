/**
 * What operators ask a running router over HTTP. Begin at {@code Admin}: a request passes the {@code Gate}, and the
 * {@code Page} of its path turns the {@code Query} into an {@code Answer}. {@code Served} holds the clusters that pages
 * look at. {@code RouterMetrics} serves Prometheus, with a new {@code Scrape} each time.
 */
@NullMarked
package dev.clockwise.server.admin;

import org.jspecify.annotations.NullMarked;
