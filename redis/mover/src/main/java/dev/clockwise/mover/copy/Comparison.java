package dev.clockwise.mover.copy;

/**
 * A comparison that found no difference. The counts may differ by keys that have changed, expired or were evicted.
 *
 * @param atSource moving keys that were read at the old servers; an estimate if their names do not all fit into memory
 * @param atTarget moving keys that were counted at the new servers
 * @param sampled keys whose type, value and expiry were compared
 */
public record Comparison(long atSource, long atTarget, long sampled) {}
