package dev.clockwise.mover.copy;

/**
 * The result of a successful verification. The counts may differ because of keys that changed, expired, were evicted
 * or were scanned twice.
 *
 * @param atSource the number of moving keys read on the sources; an estimate if their names did not fit in memory
 * @param atTarget the number of moving keys counted on the targets
 * @param sampled the number of keys whose type, value and expiry were compared
 */
public record VerificationResult(long atSource, long atTarget, long sampled) {}
