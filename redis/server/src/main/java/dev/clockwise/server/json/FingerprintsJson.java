package dev.clockwise.server.json;

import dev.clockwise.Topology;

/** The two fingerprints of a topology. */
public record FingerprintsJson(String placementFingerprint, String documentFingerprint) {

    public static FingerprintsJson of(Topology topology) {
        return new FingerprintsJson(
                topology.placementFingerprint().toString(),
                topology.documentFingerprint().toString());
    }
}
