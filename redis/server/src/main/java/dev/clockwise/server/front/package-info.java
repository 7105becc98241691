/**
 * Client admission, authentication and limits. {@code ClientFilter} checks the source network and connection limits,
 * and {@code ClientAcceptor} sets up TLS and connects the client to the router. {@code ClientTimeoutHandler} enforces
 * the timeouts in {@code ClientLimits}. {@code PasswordAuthenticator} verifies logins, {@code FailedLogins} throttles
 * password guessing, and {@code RejectionCounters} counts rejected clients.
 */
@NullMarked
package dev.clockwise.server.front;

import org.jspecify.annotations.NullMarked;
