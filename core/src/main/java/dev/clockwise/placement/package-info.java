/**
 * Where the owner of a key is found. Start at {@code PositionPlacement.owner}: it hashes the key to a position and asks
 * an {@link dev.clockwise.placement.Ownership}. Each rule builds one in its method {@code place}:
 *
 * <ul>
 *   <li>{@code RingRule} sorts {@code RingPoints} into {@code RingArcs}. {@code ArcIndex.ownerAt} finds the owner.
 *   <li>{@code SlotsRule} and {@code SlotTableRule} fill {@code Slots}, an array of owners.
 *   <li>{@code ModuloRule}, {@code MaglevRule} and {@code TableRule} take a remainder: {@code Residues}.
 *   <li>{@code RendezvousRule} ranks nodes by {@code Scores}; {@code JumpRule}, {@code RankedRule} and {@code
 *       KeyedRule} rank them by a {@code Ranking}.
 * </ul>
 *
 * <p>{@code ActiveNodes.choose} makes the preference list. {@code Walk} names its steps for an explanation.
 */
@NullMarked
package dev.clockwise.placement;

import org.jspecify.annotations.NullMarked;
