package dev.clockwise.cli.trial;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/**
 * A cache or a session store, whose reads must return the last write. Its script serves {@code set VALUE ID...},
 * {@code get ID...} and {@code delete ID...}, with the framework's batch calls if it has them.
 */
final class CacheApplication extends Application {
    private static final List<String> IDS =
            IntStream.range(0, 500).mapToObj(Integer::toString).toList();

    private final Random random = new Random(1);
    private final Map<String, String> expected = new HashMap<>();
    private int round;

    CacheApplication(Path directory, String script) {
        super(directory, script);
    }

    @Override
    void runRound() throws Exception {
        List<String> written = round == 0 ? IDS : randomIds(3);
        String value = ("round-" + round++ + ".").repeat(20);
        request("set " + value + " " + String.join(" ", written));
        written.forEach(id -> expected.put(id, value));
        checkValues(written);

        List<String> deleted = randomIds(2);
        checkValues(deleted);
        request("delete " + String.join(" ", deleted));
        deleted.forEach(expected::remove);
        checkValues(deleted);
    }

    @Override
    void verify() throws Exception {
        assertThat(expected).isNotEmpty();
        checkValues(IDS);
    }

    private List<String> randomIds(int count) {
        return random.ints(0, IDS.size())
                .distinct()
                .limit(count)
                .mapToObj(IDS::get)
                .toList();
    }

    private void checkValues(List<String> ids) throws Exception {
        JsonNode values = request("get " + String.join(" ", ids));
        for (int i = 0; i < ids.size(); i++) {
            assertThat(values.get(i).isNull() ? null : values.get(i).asString())
                    .as("item %s of %s", ids.get(i), this)
                    .isEqualTo(expected.get(ids.get(i)));
        }
    }
}
