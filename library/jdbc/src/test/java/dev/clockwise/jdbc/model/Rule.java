package dev.clockwise.jdbc.model;

/** A rule of the handover protocol. Each names a scenario that violates an invariant if only this rule is removed. */
enum Rule {
    /** A client holds the slot's lock, shared, for its whole transaction. */
    CLIENT_LOCKS_SLOT(Scenario.WRITES),
    /** A client runs its work only where the slot is owned. */
    CLIENT_REQUIRES_OWNED(Scenario.WRITES),
    /** Step 1 commits the new epoch. Without this rule, only step 4 stores it at the source. */
    EPOCH_IS_RAISED_FIRST(Scenario.REPLACED_GOAL),
    /** Step 2 locks the presence row, which stops inserts. */
    SOURCE_LOCKS_PRESENCE(Scenario.WRITES),
    /** Step 2 locks the rows, which stops updates. */
    SOURCE_LOCKS_ROWS(Scenario.WRITES),
    /** Step 2 requires the mover's generation. */
    SOURCE_CHECKS_GENERATION(Scenario.UNKNOWN_TARGET),
    /** Step 2 share-locks the identity row, so that a new goal waits for step 4. */
    SOURCE_LOCKS_GENERATION(Scenario.REVERTED_GOAL),
    /** Step 3 requires the mover's generation. */
    TARGET_CHECKS_GENERATION(Scenario.REPLACED_GOAL),
    /** Step 3 requires that the slot is away at the target, so it never replaces an earlier copy. */
    TARGET_REQUIRES_AWAY(Scenario.WRITES),
    /** Step 3 commits before step 4. */
    COPY_COMMITS_FIRST(Scenario.WRITES),
    /** A settler keeps a copy to which a transaction for another slot has written. */
    DISCARD_REQUIRES_UNCHANGED(Scenario.WRITES),
    /** A settler runs step 5 only if the source is away, with the target as peer and the copy's epoch. */
    PROMOTION_NEEDS_PROOF(Scenario.WRITES),
    /** A settler commits a write at the source, which makes the proof durable. */
    PROOF_IS_MADE_DURABLE(Scenario.WRITES),
    /** Step 5 changes only a copy that has the handover's epoch. */
    PROMOTION_MATCHES_EPOCH(Scenario.ROUND_TRIP),
    /** A settler raises the source's epoch, under the slot's row lock, before it discards a copy. */
    DISCARD_FOLLOWS_FENCE(Scenario.WRITES),
    /** A settler discards only the copy whose epoch it has fenced. */
    DISCARD_MATCHES_EPOCH(Scenario.ROUND_TRIP),
    /** A copy whose source was dropped is discarded if another shard owns the slot with a higher epoch. */
    LATER_OWNER_PERMITS_DISCARD(Scenario.UNKNOWN_TARGET),
    /** A resharding finishes, and a shard may be dropped, only when no slot is incoming. */
    FINISH_REQUIRES_NO_INCOMING(Scenario.REPLACED_GOAL),
    /** A resharding finishes only on records that it has read after finding its generation on their shard. */
    GENERATION_IS_READ_FIRST(Scenario.REVERTED_GOAL),
    /** A query rejects its snapshots if the slot is incoming in any. */
    QUERY_REQUIRES_NO_INCOMING(Scenario.QUERY),
    /** A query rejects its snapshots unless the slot is owned in exactly one. */
    QUERY_REQUIRES_ONE_OWNER(Scenario.QUERY);

    final Scenario scenario;

    Rule(Scenario scenario) {
        this.scenario = scenario;
    }
}
