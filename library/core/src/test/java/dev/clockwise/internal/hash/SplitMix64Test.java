package dev.clockwise.internal.hash;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.Property;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SplitMix64Test {

    @Test
    void matchesTheJdkGenerator() {
        Property.check("outputs are those of SplittableRandom", 100, random -> {
            long state = random.nextLong();
            long expected = new SplittableRandom(state).nextLong();
            assertThat(SplitMix64.first(state)).isEqualTo(expected);
            assertThat(SplitMix64.upperBits(state)).isEqualTo(expected >>> 33);
        });
    }

    @Test
    void blockSearchFindsExactlyTheHighOutputs() {
        Property.check("a block search equals a test of each state", 300, random -> {
            // Half of the blocks lie where adding the gamma carries into the bits that the first round shifts down.
            long nearCarry = (random.nextLong() << 30) - 0x9e3779b97f4a7c15L + random.nextInt(-2048, 2048);
            long first = (random.nextBoolean() ? random.nextLong() : nearCarry) & -SplitMix64.BLOCK_SIZE;
            int min = random.nextInt(4) == 0 ? 0 : Integer.MAX_VALUE - (Integer.MAX_VALUE >> random.nextInt(12));
            int[] offsets = new int[SplitMix64.BLOCK_SIZE];
            int count = SplitMix64.findHighOutputs(first, min, offsets);
            assertThat(Arrays.stream(offsets, 0, count).sorted().toArray())
                    .isEqualTo(IntStream.range(0, SplitMix64.BLOCK_SIZE)
                            .filter(offset -> new SplittableRandom(first + offset).nextLong() >>> 33 >= min)
                            .toArray());
        });
    }
}
