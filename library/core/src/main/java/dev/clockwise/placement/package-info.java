/**
 * Where the owner of a key is found. Start at {@code PositionPlacement.owner}: it hashes the key to a position and asks
 * an {@link dev.clockwise.placement.Ownership}. Each rule builds one in its method {@code place}:
 *
 * <ul>
 *   <li>{@code RingRule} sorts {@code RingPoints} into {@code RingArcs}. {@code ArcIndex.ownerAt} finds the owner.
 *   <li>{@code SlotsRule} and {@code SlotTableRule} fill {@code Slots}, an array of owners.
 *   <li>{@code ModuloRule}, {@code MaglevRule} and {@code TableRule} take a remainder: {@code Residues}.
 *   <li>{@code RendezvousRule} ranks nodes by {@code Scores}; {@code JumpRule} and {@code RankedRule} by a {@code Ranking}.
 *   <li>{@code BucketJumpRule} looks up the bucket of jump in a table: {@code BucketOwnership}.
 * </ul>
 *
 * <p>Only a {@code KeyedRule} has no positions: {@code KeyedPlacement.owner} ranks nodes by the whole key.
 * {@code ActiveNodes.choose} makes the preference list. {@code Walk} names its steps for an explanation.
 */
@NullMarked
package dev.clockwise.placement;

import org.jspecify.annotations.NullMarked;
