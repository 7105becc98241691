/**
 * The routes of the router's admin API. {@code AdminServer} dispatches each request to the endpoint for its path, which
 * selects a fleet through {@code AdminContext} and writes the response. The subpackages are {@code http} (transport and
 * access control), {@code status} (the state that endpoints report) and {@code metrics} (Prometheus).
 */
@NullMarked
package dev.clockwise.server.admin;

import org.jspecify.annotations.NullMarked;
