package dev.clockwise.mover.simulation;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.replication.NodeScript;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The model answers as {@code node.lua} does on a real server. It uses strings without expiry, and deletes. */
class ModelScriptTest {
    private static final int CALLS = 2000;
    private static final List<String> KEYS = List.of("k1", "k2", "k3");

    private final World world = new World(1, null);
    private final Keyspace keys = new Keyspace(world, key -> {});
    private final ModelScript model = new ModelScript(keys);
    private int version = 1;
    private int since;
    private int number;

    @Test
    void randomStepsGetTheSameReplies() throws Exception {
        Set<String> errors = new TreeSet<>();
        try (RedisServer server = RedisServer.start(0);
                TestClient client = server.connect();
                InputStream lua = requireNonNull(NodeScript.class.getResourceAsStream("node.lua"))) {
            client.send("SCRIPT", "LOAD", new String(lua.readAllBytes(), ISO_8859_1));
            String sha = read(client).lines().toList().get(1);
            for (int i = 0; i < CALLS; i++) {
                List<String> words = new ArrayList<>(List.of("EVALSHA", sha, "0"));
                words.addAll(i == 0 || world.chance(2) ? claim() : anyStep());
                Command call = new Command(words);
                client.send(words.toArray(String[]::new));
                String reply = read(client);
                assertThat(model.run(call)).as("call %d: %s", i, call).isEqualTo(reply);
                if (reply.startsWith("-")) {
                    errors.add(reply.split(" ", 2)[0]);
                }
                if (world.chance(2)) {
                    String lost = world.oneOf(List.of(ModelScript.HINTS, ModelScript.GUARDS));
                    client.ask("DEL " + lost);
                    keys.remove(lost);
                }
            }
        }
        assertThat(errors).contains("-LOST", "-NEWER");
    }

    private static String read(TestClient client) throws IOException {
        return new String(client.read(), ISO_8859_1);
    }

    private List<String> claim() {
        return List.of("claim", "0000000" + world.below(2) + "-" + world.below(100));
    }

    private List<String> anyStep() {
        if (world.chance(5)) {
            version++;
            since = world.chance(50) ? since : version;
        }
        String step = world.oneOf(List.of("enter", "report", "take", "take", "put", "put", "put"));
        List<String> words = new ArrayList<>(List.of(
                step,
                world.chance(3) ? "another" : model.incarnation(),
                String.format(Locale.ROOT, "%019d", world.chance(5) ? version - 1 : version),
                Integer.toString(since)));
        List<String> some = KEYS.subList(world.below(KEYS.size()), KEYS.size());
        int first = world.below(some.size() + 1);
        if (step.equals("put")) {
            words.addAll(List.of("p" + world.below(2), "" + (++number + world.below(8)), "" + first));
            some.subList(0, first).forEach(key -> words.addAll(List.of(key, "(" + number + ")")));
            some.subList(first, some.size()).forEach(key -> words.addAll(List.of(key, "dump", "-2", "")));
        } else if (!step.equals("enter")) {
            words.add("" + first);
            words.addAll(step.equals("take") ? some : List.of());
        }
        return words;
    }
}
