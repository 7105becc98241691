/**
 * The HTTP layer of the admin server, which is independent of fleets. {@code HttpListener} accepts connections,
 * {@code AdminAccessControl} checks each request, and {@code RequestLimiter} limits concurrency. An
 * {@code AdminEndpoint} turns {@code QueryParameters} into an {@code AdminResponse}.
 */
@NullMarked
package dev.clockwise.server.admin.http;

import org.jspecify.annotations.NullMarked;
