package dev.clockwise;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.dialect.Dialects;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the fingerprint fields that are specific to dialects. */
class DialectFingerprintTest {

    /** The expected fields follow specs/formats/fingerprint-v1.md. */
    @Test
    void fingerprintCoversAttributesAndParameters() {
        Topology topology = Topology.of(
                Dialects.named("guava").orElseThrow().rule(),
                List.of(Node.of("a").withAttribute("order", "0")));
        Fingerprint.Builder fields = new Fingerprint.Builder("clockwise-placement-1");
        for (String field : List.of(
                "guava",
                "hash=murmur3_128",
                "key-hash=murmur3_128[0:8:little] mod 2^64",
                "ranking=jump",
                "replicas=1")) {
            fields.add(field);
        }
        // The node's fields: its ID, weight, zone and number of points, and then its attribute.
        fields.add("a")
                .add("1")
                .add(null)
                .add("0")
                .add("attribute")
                .add("order")
                .add("0");
        assertThat(topology.placementFingerprint()).isEqualTo(fields.fingerprint());
    }
}
