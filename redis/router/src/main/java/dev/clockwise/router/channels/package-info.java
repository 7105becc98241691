/**
 * Publish and subscribe. {@code Subscriptions} is what one client listens to. The {@code SubscriptionHub} of an event loop
 * has a {@code Topic} for each channel or pattern, and one {@code SubscriberConnection} to each server for all its clients.
 * PUBLISH is an ordinary command, which the planner sends to the channel's owner.
 */
@NullMarked
package dev.clockwise.router.channels;

import org.jspecify.annotations.NullMarked;
