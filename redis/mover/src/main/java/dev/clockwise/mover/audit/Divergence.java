package dev.clockwise.mover.audit;

import java.util.List;

/**
 * How the in-sync copies of a replicated topology differ.
 *
 * @param compared so many keys were compared
 * @param differing so many of them differed in the same way at each of three looks
 * @param missingAtPrimary so many of those exist only at replicas. A repair deletes them
 * @param unconfirmed so many more differed at the first look, and did not fit into memory
 * @param examples the first differences, for people
 */
public record Divergence(
        long compared, long differing, long missingAtPrimary, long unconfirmed, List<String> examples) {}
