package dev.clockwise.dialect;

import dev.clockwise.PlacementRule;
import dev.clockwise.Space;
import dev.clockwise.dialect.Dialect.Attribute;
import dev.clockwise.dialect.Dialect.Parameter;
import dev.clockwise.dialect.Dialect.Proof;
import dev.clockwise.dialect.hash.DialectHashes;
import dev.clockwise.hash.HashFunction;
import dev.clockwise.hash.PositionHash;
import dev.clockwise.placement.RankedRule;
import java.util.List;

/** How Apache Ignite gives keys to partitions, and partitions to nodes. */
final class Ignite {

    private static final int MAX_PARTITIONS = 65_000;

    private Ignite() {}

    static List<Dialect> all() {
        return List.of(new Dialect(
                "ignite",
                "Apache Ignite 2.17: RendezvousAffinityFunction, keys of type String",
                "Java's hash code modulo the number of partitions; for each the nodes draw,"
                        + " and the lowest has it,"
                        + " the next are its backups",
                Proof.RUN,
                List.of(Parameter.number("partitions", "how many partitions there are", 1024)),
                List.of(
                        new Attribute("consistentId", "the node's consistent id, a text; else the id is that", false),
                        new Attribute(
                                "uuid", "the node's own id, which decides between equal draws; else ids do", false)),
                values -> rule(values.number("partitions"))));
    }

    private static PlacementRule rule(int partitions) {
        if (partitions > MAX_PARTITIONS) {
            throw new IllegalArgumentException("partitions of ignite must be from 1 to " + MAX_PARTITIONS + " (was "
                    + partitions + "): lower them");
        }
        boolean power = Integer.bitCount(partitions) == 1;
        HashFunction hash = power ? DialectHashes.JAVA_HASH_CODE_SPREAD : DialectHashes.JAVA_HASH_CODE_ABS;
        return new RankedRule(PositionHash.of(hash, Space.modulus(partitions)), new IgniteRanking());
    }
}
