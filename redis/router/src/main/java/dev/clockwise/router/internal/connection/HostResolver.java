package dev.clockwise.router.internal.connection;

import dev.clockwise.Node;
import dev.clockwise.router.internal.io.BackgroundTasks;
import dev.clockwise.router.internal.node.IpAddresses;
import dev.clockwise.router.internal.node.NodeAddress;
import dev.clockwise.topology.internal.text.HostAndPort;
import io.netty.channel.EventLoop;
import io.netty.resolver.HostsFileEntriesProvider;
import io.netty.resolver.dns.DnsNameResolver;
import io.netty.resolver.dns.DnsNameResolverBuilder;
import io.netty.resolver.dns.SingletonDnsServerAddressStreamProvider;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.Future;
import java.io.File;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Resolves host names with the hosts file and then DNS, and keeps one {@link HostTracker} per named server. Thread-safe.
 */
public final class HostResolver {
    private static final int MAX_TTL_SECONDS = 1;
    private static final int QUICK_TIMEOUT_MILLIS = 500;
    private static final int MAX_QUERIES = 16;

    /** How many intervals an unused name is kept at least. Short connections need its last answer if DNS fails. */
    private static final int RETENTION_INTERVALS = 100;

    private static final String SYSTEM_HOSTS_FILE =
            File.separatorChar == '/' ? "/etc/hosts" : System.getenv("SystemRoot") + "/system32/drivers/etc/hosts";

    private final File hostsFile = new File(System.getProperty("clockwise.dns.hostsFile", SYSTEM_HOSTS_FILE));
    private final Duration interval =
            Duration.ofMillis(Math.max(10, Long.getLong("clockwise.dns.intervalMillis", 3000)));
    private final Map<String, HostTracker> trackers = new ConcurrentHashMap<>();
    private final EventLoop loop;

    /** The settings with which a name is looked up, until one attempt succeeds. */
    private final List<DnsNameResolverBuilder> attempts;

    private final Map<DnsNameResolverBuilder, DnsNameResolver> resolvers = new HashMap<>();
    private @Nullable HostsFileEntriesProvider hosts;
    private List<Long> hostsStamp = List.of();

    /** Creates a resolver that runs in the given event loop. Its sockets are closed with that loop. */
    public HostResolver(EventLoop loop, DnsNameResolverBuilder transport) {
        this.loop = loop;
        DnsNameResolverBuilder builder = transport
                .eventLoop(loop)
                .hostsFileEntriesResolver((host, types) -> null) // Netty would read the file only once
                .completeOncePreferredResolved(true)
                .maxQueriesPerResolve(MAX_QUERIES) // Netty reads "attempts" as the total for all name servers
                .ttl(0, MAX_TTL_SECONDS)
                .negativeTtl(0);
        String server = System.getProperty("clockwise.dns.server");
        if (server != null) {
            InetSocketAddress address = IpAddresses.parse(HostAndPort.bracketed(server))
                    .orElseThrow(() -> new IllegalArgumentException(
                            "clockwise.dns.server must be IP:PORT (was " + server + "): for example, 127.0.0.1:53"));
            builder.nameServerProvider(new SingletonDnsServerAddressStreamProvider(address))
                    .searchDomains(List.of());
        }
        this.attempts = List.of(
                builder.copy().queryTimeoutMillis(QUICK_TIMEOUT_MILLIS), // skips a silent name server
                builder, // waits for a slow one
                builder.copy().ndots(1)); // with ndots:0, Netty ignores the search list
        var unused = BackgroundTasks.repeat(loop, interval.multipliedBy(RETENTION_INTERVALS), this::dropUnused);
    }

    /** Drops the trackers that have not been used since the last call. Runs in the event loop. */
    private void dropUnused() {
        for (String name : trackers.keySet()) {
            trackers.computeIfPresent(name, (key, tracker) -> tracker.pollUsed() ? tracker : null);
        }
    }

    /** Returns a line for each of a node's host names that no longer resolves to the address in use. */
    public Stream<String> staleAddresses(Node node) {
        return trackers.values().stream().flatMap(tracker -> Stream.ofNullable(tracker.staleAddress(node)));
    }

    /** Returns the tracker of a server, or null if its host is an IP address. */
    @Nullable
    HostTracker tracker(NodeAddress server) {
        String host = server.host().toLowerCase(Locale.ROOT);
        return NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host)
                ? null
                : trackers.compute(host + ":" + server.port(), (name, known) -> {
                    HostTracker tracker =
                            known == null ? new HostTracker(name, () -> resolve(host), interval, loop) : known;
                    tracker.markUsed();
                    return tracker;
                });
    }

    /** Returns a host's IP addresses, sorted so that all processes prefer the same one. Runs in the event loop. */
    CompletableFuture<List<String>> resolve(String host) {
        CompletableFuture<List<InetAddress>> result = new CompletableFuture<>();
        List<InetAddress> listed = findInHostsFile(host);
        if (listed.isEmpty()) {
            query(host, 0, result);
        } else {
            result.complete(listed);
        }
        return result.thenApply(addresses -> addresses.stream()
                .map(NetUtil::toAddressString)
                .distinct()
                .sorted(Comparator.comparing((String ip) -> ip.contains(":") != NetUtil.isIpV6AddressesPreferred())
                        .thenComparing(Comparator.naturalOrder()))
                .toList());
    }

    private void query(String host, int attempt, CompletableFuture<List<InetAddress>> result) {
        Future<List<InetAddress>> query;
        try {
            query = resolvers
                    .computeIfAbsent(attempts.get(attempt), DnsNameResolverBuilder::build)
                    .resolveAll(host);
        } catch (RuntimeException e) { // no socket could be opened
            result.completeExceptionally(e);
            return;
        }
        Future<?> unused = query.addListener(done -> {
            if (done.isSuccess()) {
                result.complete(query.getNow());
            } else if (attempt + 1 == attempts.size()
                    || (attempt > 0 && DnsNameResolver.isTransportOrTimeoutError(done.cause()))) {
                result.completeExceptionally(done.cause());
            } else {
                query(host, attempt + 1, result);
            }
        });
    }

    private List<InetAddress> findInHostsFile(String host) {
        List<Long> stamp = List.of(hostsFile.lastModified(), hostsFile.length());
        if (hosts == null || !stamp.equals(hostsStamp)) {
            hostsStamp = stamp;
            hosts = HostsFileEntriesProvider.parser().parseSilently(hostsFile);
        }
        return Stream.of(hosts.ipv4Entries(), hosts.ipv6Entries())
                .flatMap(entries -> entries.getOrDefault(host, List.of()).stream())
                .toList();
    }
}
