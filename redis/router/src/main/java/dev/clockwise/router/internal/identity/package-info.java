/**
 * Determines whose data a server has, so that an address is never taken for an identity.
 *
 * <p>{@code ServerIdentity} is what a server says about itself, {@code ExpectedIdentities} is what a topology expects,
 * and {@code Evidence.decide} compares the two for routers and commands alike. A replicated node is identified by its
 * incarnation (see {@code IncarnationNames}), and any other node by a {@code Mark}. {@code IdentityGuard} applies the
 * result to a router's connections.
 *
 * <p>The mark also has the {@code OwnerRecord}s, by which {@code OwnerEvidence} tells a published change of owners from a
 * manual edit. {@code OwnerGuard} applies that decision to a router.
 *
 * <p>{@code DataLossDetector} reports a server that has lost its mark, unless a {@code RouterFlush} explains that.
 */
@NullMarked
package dev.clockwise.router.internal.identity;

import org.jspecify.annotations.NullMarked;
