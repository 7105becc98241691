package dev.clockwise.mover.simulation;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.replication.ReplicationScript;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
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
    private String incarnation = "";
    private int version = 1;
    private int since;
    private int number;

    @Test
    void randomStepsGetTheSameReplies() throws Exception {
        Set<String> errors = new TreeSet<>();
        try (RedisServer server = RedisServer.start(0);
                TestClient client = server.connect()) {
            client.send("SCRIPT", "LOAD", ReplicationScript.source());
            // The script takes a missing key for an evicted one only if the server has evicted something.
            for (String line : List.of(
                    "SET x y",
                    "CONFIG SET maxmemory-policy allkeys-random",
                    "CONFIG SET maxmemory 1",
                    "GET x",
                    "CONFIG SET maxmemory 0")) {
                client.send(line.split(" ", -1));
            }
            keys.set("x", "y");
            model.evict("x");
            String sha = read(client).lines().toList().get(1);
            for (int i = 0; i < 5; i++) {
                read(client);
            }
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
                while (world.chance(15)) {
                    String lost = world.oneOf(
                            List.of(ModelScript.STATE, ModelScript.FLOORS, ModelScript.HINTS, ModelScript.GUARDS));
                    client.call("DEL " + lost);
                    model.evict(lost);
                }
                if (i > CALLS / 2 && world.below(200) == 0) {
                    client.call("FLUSHALL");
                    keys.run(new Command(List.of("FLUSHALL")));
                    model.flushed();
                }
                incarnation = model.incarnation().isEmpty() ? incarnation : model.incarnation();
            }
        }
        assertThat(errors).contains("-LOST", "-NEWER", "-EVICTED", "-AGAIN");
    }

    private static String read(TestClient client) throws IOException {
        return new String(client.read(), ISO_8859_1);
    }

    private List<String> claim() {
        String obsoleteState = world.chance(30) ? incarnation + " " + model.version() : "";
        return List.of("claim", "0000000" + world.below(2) + "-" + world.below(100), incarnation, obsoleteState);
    }

    private List<String> anyStep() {
        if (world.chance(5)) {
            version++;
            since = world.chance(50) ? since : version;
        }
        String step =
                world.oneOf(List.of("enter", "report", "take", "take", "put", "put", "put", "mark", "restore", "drop"));
        List<String> words = new ArrayList<>(List.of(
                step,
                world.chance(3) ? "another" : incarnation,
                String.format(Locale.ROOT, "%019d", world.chance(5) ? version - 1 : version),
                Integer.toString(since)));
        List<String> some = KEYS.subList(world.below(KEYS.size()), KEYS.size());
        int first = world.below(some.size() + 1);
        if (step.equals("put")) {
            words.addAll(List.of("p" + world.below(2), "" + (++number + world.below(8)), "" + first));
            some.subList(0, first).forEach(key -> words.addAll(List.of(key, "(" + number + ")")));
            some.subList(first, some.size()).forEach(key -> words.addAll(List.of(key, "dump", "-2", "")));
        } else if (step.equals("drop")) {
            words.addAll(some);
        } else if (!step.equals("enter")) {
            words.add("" + first);
            words.addAll(step.equals("take") ? some : List.of());
        }
        return words;
    }
}
