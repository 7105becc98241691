package dev.clockwise.mover.audit;

import java.util.List;

/**
 * The differences between the in-sync copies of a replicated topology.
 *
 * @param compared the number of keys compared
 * @param differing the number of keys that showed the same difference in three consecutive checks
 * @param missingAtPrimary how many of the differing keys exist only on replicas; a repair deletes them
 * @param unconfirmed the number of further mismatches that were not rechecked for lack of memory
 * @param evicted the number of keys whose only difference is their absence from a server that evicts such keys
 * @param examples descriptions of the first differences
 */
public record Divergence(
        long compared, long differing, long missingAtPrimary, long unconfirmed, long evicted, List<String> examples) {}
