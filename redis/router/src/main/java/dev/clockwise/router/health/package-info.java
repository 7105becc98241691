/**
 * The router's health model: the shares of the key space that a router can read and write, and the causes of any
 * shortfall. {@code LocalRouter.health()}, {@code Router.health()}, {@code clockwise status} and the metrics all report
 * a {@link dev.clockwise.router.health.Health}.
 */
@NullMarked
package dev.clockwise.router.health;

import org.jspecify.annotations.NullMarked;
