package dev.clockwise.cli.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.KeyMovement;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Space;
import dev.clockwise.Topology;
import dev.clockwise.hash.HashFunction;
import dev.clockwise.hash.PositionHash;
import dev.clockwise.placement.ModuloRule;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class ModuloBaselineTest {

    @Test
    void moduloIsCountedInEverySpace() {
        Topology before = Topology.of(
                Node.of("a"),
                Node.of("b").withWeight(2),
                Node.of("c"),
                Node.of("z").withWeight(0));
        Topology after = before.plus(Node.of("d"));
        for (Space space : List.of(Space.bits(32), Space.modulus(100), Space.bits(128))) {
            ModuloRule rule = new ModuloRule(PositionHash.of(HashFunction.MD5, space));
            KeyMovement referenceCounter = Movement.counting(rule.place(before), rule.place(after));
            ModuloBaseline modulo = ModuloBaseline.of(rule.place(before), rule.place(after));
            assertThat(modulo).isNotNull();
            for (int i = 0; i < 2_000; i++) {
                byte[] key = ("user:" + i).getBytes(StandardCharsets.UTF_8);
                referenceCounter.add(key);
                modulo.add(key, 0, key.length);
            }
            assertThat(modulo.moved()).isEqualTo(referenceCounter.moved()).isPositive();
        }
    }
}
