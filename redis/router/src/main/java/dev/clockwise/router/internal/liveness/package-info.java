/**
 * Decides whether a node is up. {@code NodeHealth} derives its {@code NodeState} from the results of connection attempts
 * and {@code Checks}, and the {@code FailurePolicy} says what happens to its keys while it is down.
 */
@NullMarked
package dev.clockwise.router.internal.liveness;

import org.jspecify.annotations.NullMarked;
