package dev.clockwise.peers;

import com.google.code.yanf4j.core.impl.HandlerAdapter;
import com.google.code.yanf4j.nio.NioSessionConfig;
import dev.clockwise.peers.Server.Resolution;
import dev.clockwise.testkit.Property;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import net.rubyeye.xmemcached.HashAlgorithm;
import net.rubyeye.xmemcached.MemcachedSessionLocator;
import net.rubyeye.xmemcached.codec.MemcachedCodecFactory;
import net.rubyeye.xmemcached.impl.ArrayMemcachedSessionLocator;
import net.rubyeye.xmemcached.impl.ElectionMemcachedSessionLocator;
import net.rubyeye.xmemcached.impl.KetamaMemcachedSessionLocator;
import net.rubyeye.xmemcached.impl.LibmemcachedMemcachedSessionLocator;
import net.rubyeye.xmemcached.impl.MemcachedTCPSession;
import net.rubyeye.xmemcached.impl.PHPMemcacheSessionLocator;
import net.rubyeye.xmemcached.utils.InetSocketAddressWrapper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares owners with xmemcached's locators, using stub sessions. */
@Tag("cpu-bound")
class XmemcachedTest {

    private static final int TOPOLOGIES = 60;
    private static final int KEYS = 1000;

    private static final NioSessionConfig CONFIGURATION = new NioSessionConfig(
            null, new HandlerAdapter(), null, new MemcachedCodecFactory(), null, null, null, false, 0, 0);

    /** The election locator is slow, because it hashes every server for every key. */
    private static final int FEW_KEYS = 300;

    /** Hashes wide enough to avoid point collisions, which the libmemcached locator resolves at random. */
    private static final List<HashAlgorithm> WIDE_HASHES = List.of(
            HashAlgorithm.ONE_AT_A_TIME,
            HashAlgorithm.KETAMA_HASH,
            HashAlgorithm.FNV1_32_HASH,
            HashAlgorithm.FNV1A_32_HASH,
            HashAlgorithm.FNV1_64_HASH,
            HashAlgorithm.FNV1A_64_HASH);

    /** An unconnected session whose string form is the ID of its server. */
    private static final class Session extends MemcachedTCPSession {
        private final Server server;
        private final InetSocketAddress socket;

        private Session(Server server, InetSocketAddress socket) {
            super(CONFIGURATION, 0, null, 0, null);
            this.server = server;
            this.socket = socket;
            // Disable resolution: a reverse DNS lookup would change the string form of the address.
            setInetSocketAddressWrapper(new InetSocketAddressWrapper(socket, 0, server.weight(), null, false));
        }

        @Override
        public InetSocketAddress getRemoteSocketAddress() {
            return socket;
        }

        @Override
        public String toString() {
            return server.id();
        }
    }

    /** One topology. */
    private static final class Case {
        private final Draw draw;
        private final Map<String, String> parameters = new TreeMap<>();
        private final List<Server> servers = new ArrayList<>();
        private final List<com.google.code.yanf4j.core.Session> sessions = new ArrayList<>();

        private Case(SplittableRandom random) {
            draw = new Draw(random);
        }

        private HashAlgorithm hash() {
            HashAlgorithm hash = draw.of(HashAlgorithm.values());
            parameters.put("hash", hash.name());
            return hash;
        }

        private void addServers(Resolution resolution, int maxWeight) {
            for (Server server : draw.weighted(draw.servers(), maxWeight)) {
                InetSocketAddress socket = server.socket(resolution);
                servers.add(server.with("socket", socket.toString()));
                sessions.add(new Session(server, socket));
            }
        }

        private void compare(String dialect, MemcachedSessionLocator locator, int count) {
            List<String> keys = draw.keys(count);
            locator.updateSessions(sessions);
            List<String> owners = keys.stream()
                    .map(key -> locator.getSessionByKey(key).toString())
                    .toList();
            Owners.assertSame(Owners.rule(dialect, parameters), servers, keys, owners);
        }
    }

    @Test
    void matchesKetamaLocator() {
        Property.check("xmemcached-ketama", TOPOLOGIES, random -> {
            Case testCase = new Case(random);
            String compatibility = testCase.draw.of("none", "none", "cwNginxUpstreamConsistent", "gwhalin");
            testCase.parameters.put("compatibility", compatibility);
            testCase.addServers(
                    compatibility.equals("none") ? testCase.draw.of(Resolution.values()) : Resolution.NAMED, 10);
            HashAlgorithm hash = testCase.hash();
            testCase.compare(
                    "xmemcached-ketama",
                    compatibility.equals("gwhalin")
                            ? new KetamaMemcachedSessionLocator(hash, false, true)
                            : new KetamaMemcachedSessionLocator(
                                    hash, compatibility.equals("cwNginxUpstreamConsistent")),
                    KEYS);
        });
    }

    @Test
    void matchesLibmemcachedLocator() {
        Property.check("xmemcached-libmemcached", TOPOLOGIES, random -> {
            Case testCase = new Case(random);
            HashAlgorithm hash = testCase.draw.of(WIDE_HASHES);
            int points = testCase.draw.of(100, testCase.draw.from(1, 200));
            testCase.parameters.put("hash", hash.name());
            testCase.parameters.put("points", "" + points);
            testCase.addServers(Resolution.NAMED, 10);
            testCase.compare("xmemcached-libmemcached", new LibmemcachedMemcachedSessionLocator(points, hash), KEYS);
        });
    }

    @Test
    void matchesArrayLocator() {
        Property.check("xmemcached-array", TOPOLOGIES, random -> {
            Case testCase = new Case(random);
            testCase.addServers(Resolution.NAMED, 10);
            testCase.compare("xmemcached-array", new ArrayMemcachedSessionLocator(testCase.hash()), KEYS);
        });
    }

    @Test
    void matchesPhpMemcacheLocator() {
        Property.check("xmemcached-php-memcache", TOPOLOGIES, random -> {
            Case testCase = new Case(random);
            testCase.addServers(Resolution.NAMED, 10);
            testCase.compare("xmemcached-php-memcache", new PHPMemcacheSessionLocator(testCase.hash()), KEYS);
        });
    }

    @Test
    @Tag("long")
    void matchesElectionLocator() {
        Property.check("xmemcached-election", TOPOLOGIES, random -> {
            Case testCase = new Case(random);
            testCase.addServers(testCase.draw.of(Resolution.values()), 5);
            testCase.compare("xmemcached-election", new ElectionMemcachedSessionLocator(testCase.hash()), FEW_KEYS);
        });
    }
}
