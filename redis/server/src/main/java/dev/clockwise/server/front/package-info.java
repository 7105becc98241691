/**
 * Who may connect, and how much each client may ask. Begin at {@code ClientAcceptor}: it checks the network ({@code Subnet}),
 * adds TLS ({@code TlsFiles}) and gives the client to the router. {@code ClientGuard} holds one client to its
 * {@code ClientLimits}; {@code TimeoutSweep} looks at the timeouts of all. {@code PasswordUsers} checks logins, and
 * {@code FailedLogins} slows down guessing. {@code Refusals} counts who was turned away.
 */
@NullMarked
package dev.clockwise.server.front;

import org.jspecify.annotations.NullMarked;
