package dev.clockwise.peers;

import dev.clockwise.testkit.Property;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Compares owners with Debian's libmemcached, through a small C program. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
class LibmemcachedTest {

    private static final int TOPOLOGIES = 60;
    private static final int KEYS = 1000;

    /** The hash functions in Debian's build. */
    private static final List<String> HASHES = List.of(
            "default", "md5", "crc", "fnv1_64", "fnv1a_64", "fnv1_32", "fnv1a_32", "jenkins", "murmur", "murmur3");

    private LibmemcachedOwners program;

    @BeforeAll
    void compile(@TempDir Path directory) throws Exception {
        program = new LibmemcachedOwners(directory);
    }

    /** One topology: the input of the program, and the parameters of the dialect. */
    private static final class Case {
        private final Draw draw;
        private final List<String> commands = new ArrayList<>();
        private final Map<String, String> parameters = new TreeMap<>();

        private Case(SplittableRandom random) {
            draw = new Draw(random);
        }

        private void set(String behaviour, String word) {
            commands.add("set " + behaviour + " " + word);
        }

        private void chooseHash() {
            if (!draw.onceIn(4)) {
                setHash();
            }
        }

        private void setHash() {
            String hash = draw.of(HASHES);
            parameters.put("hash", hash);
            set("HASH", hash);
        }

        private void choosePrefix() {
            if (draw.onceIn(5)) {
                String prefix = draw.text(draw.from(1, 10), 'a', 'z') + ":";
                parameters.put("prefix", prefix);
                set("HASH_WITH_PREFIX_KEY", "1");
                commands.add("namespace " + prefix);
            }
        }

        private List<Server> addServers(int maxWeight) {
            List<Server> servers = draw.weighted(draw.servers(), maxWeight);
            for (Server server : servers) {
                commands.add("server " + server.host() + " " + server.port() + " " + server.weight());
            }
            return servers;
        }
    }

    @Test
    void modulaMatchesLibrary() {
        Property.check("libmemcached-modula", TOPOLOGIES, random -> {
            Case testCase = new Case(random);
            testCase.chooseHash();
            testCase.choosePrefix();
            if (testCase.draw.onceIn(2)) {
                testCase.set("SORT_HOSTS", "1");
                testCase.parameters.put("sort", "hosts");
            }
            compare("libmemcached-modula", testCase, testCase.addServers(10));
        });
    }

    @Test
    void ketamaMatchesLibrary() {
        Property.check("libmemcached-ketama", TOPOLOGIES, random -> {
            Case testCase = new Case(random);
            if (testCase.draw.onceIn(2)) {
                testCase.set("KETAMA", "1");
            } else {
                testCase.set("DISTRIBUTION", "CONSISTENT");
            }
            testCase.chooseHash();
            testCase.choosePrefix();
            List<Server> servers = testCase.addServers(testCase.draw.of(1, 10));
            // Changing the hash after the servers were added affects keys only: the points keep the earlier hash.
            if (testCase.draw.onceIn(4)) {
                testCase.parameters.put("pointHash", testCase.parameters.getOrDefault("hash", "default"));
                testCase.setHash();
            }
            compare("libmemcached-ketama", testCase, servers);
        });
    }

    @Test
    void weightedKetamaMatchesLibrary() {
        Property.check("libmemcached-ketama-weighted", TOPOLOGIES, random -> {
            Case testCase = new Case(random);
            testCase.set("KETAMA_WEIGHTED", "1");
            testCase.chooseHash();
            testCase.choosePrefix();
            compare("libmemcached-ketama-weighted", testCase, testCase.addServers(100));
        });
    }

    @Test
    void spyKetamaMatchesLibrary() {
        Property.check("libmemcached-ketama-spy", TOPOLOGIES, random -> {
            Case testCase = new Case(random);
            if (testCase.draw.onceIn(2)) {
                testCase.set("KETAMA_WEIGHTED", "1");
                testCase.parameters.put("weighted", "yes");
            }
            testCase.set("DISTRIBUTION", "CONSISTENT_KETAMA_SPY");
            testCase.setHash();
            testCase.choosePrefix();
            compare("libmemcached-ketama-spy", testCase, testCase.addServers(testCase.draw.of(1, 10)));
        });
    }

    @Test
    void virtualBucketsMatchLibrary() {
        Property.check("libmemcached-virtual-bucket", TOPOLOGIES, random -> {
            Case testCase = new Case(random);
            testCase.chooseHash();
            testCase.choosePrefix();
            List<Server> servers = testCase.addServers(1);
            String map = random.ints(testCase.draw.of(1, 8, 64, testCase.draw.from(1, 1000)), 0, servers.size())
                    .mapToObj(Integer::toString)
                    .collect(Collectors.joining(","));
            testCase.parameters.put("map", map);
            testCase.commands.add("buckets " + map);
            compare("libmemcached-virtual-bucket", testCase, servers);
        });
    }

    private void compare(String dialect, Case testCase, List<Server> servers) {
        List<String> keys = testCase.draw.keys(KEYS);
        keys.forEach(key -> testCase.commands.add("key " + key));
        Map<String, String> ids = servers.stream().collect(Collectors.toMap(Server::text, Server::id));
        List<String> owners =
                program.owners(testCase.commands).stream().map(ids::get).toList();
        Owners.assertSame(Owners.rule(dialect, testCase.parameters), servers, keys, owners);
    }
}
