package dev.clockwise.mover.change;

import dev.clockwise.Node;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.inspect.client.Survey;
import dev.clockwise.mover.probe.SeenVersions;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.wire.internal.reply.InfoReply;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One survey of the servers before a change. Each fact is read when a check first needs it, and is then kept, so that
 * a hung server causes only one delay. Methods block. Not thread-safe.
 */
final class ServerSurvey {
    /** A hung server must not delay the change that replaces it. */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private static final Pattern REDIS_ERROR = Pattern.compile("\\b(NOAUTH|WRONGPASS|NOPERM|DENIED|LOADING|BUSY)\\b");

    private final ServerAccess access;
    private final boolean isForced;
    private final IdentityHashMap<Change, Map<Check.Probe<?>, Object>> factsByChange = new IdentityHashMap<>();
    private final Map<String, Contact> contacts = new HashMap<>();
    private final Map<String, Optional<SeenVersions.Server>> versions = new HashMap<>();
    private final Set<String> probed = new HashSet<>();

    /** Whether any node is known to be Redis, so that the others are too. */
    private boolean isRedisFleet;

    /** How a node's server has responded. */
    enum Status {
        ANSWERS,
        /** It runs, but returns an error, for example because the command lacks its password. */
        UNREADABLE,
        /** Nothing listens at the address. */
        STOPPED,
        /** It is paused, unreachable, or its machine is down. */
        SILENT,
        /** It has no Redis address, or no address of its topology names Redis or leads to it. */
        NOT_REDIS,
        /** It is outside the command's {@link ServerAccess.Scope}. */
        NOT_ASKED
    }

    /**
     * The first exchange with a server.
     *
     * @param info its {@code INFO}, which is empty unless it has answered
     * @param error why it has not answered, or an empty string
     */
    record Contact(Status status, InfoReply info, String error) {
        static Contact of(Status status, String error) {
            return new Contact(status, new InfoReply(Map.of()), error);
        }

        boolean isRunning() {
            return status == Status.ANSWERS || status == Status.UNREADABLE;
        }

        boolean isDead() {
            return status == Status.STOPPED || status == Status.SILENT;
        }
    }

    ServerSurvey(ServerAccess access, boolean isForced) {
        this.access = access;
        this.isForced = isForced;
    }

    ServerAccess access() {
        return access;
    }

    /** Returns whether the operator has accepted the risks in advance, so that an estimate of them is enough. */
    boolean isForced() {
        return isForced;
    }

    @SuppressWarnings("unchecked") // each value is stored under the probe that has returned it
    <T> T read(Check.Probe<T> probe, Change change) {
        Map<Check.Probe<?>, Object> factsByProbe = factsByChange.computeIfAbsent(change, unused -> new HashMap<>());
        Object known = factsByProbe.get(probe);
        if (known != null) {
            return (T) known;
        }
        T facts = probe.read(change, this);
        factsByProbe.put(probe, facts);
        return facts;
    }

    /** Contacts the nodes concurrently, and returns how each has responded. */
    Map<Node, Contact> contact(Collection<Node> nodes) {
        List<Node> allowed = nodes.stream().filter(access::allows).toList();
        isRedisFleet |= nodes.stream().anyMatch(ServerSurvey::namesRedis);
        if (!isRedisFleet) {
            List<Node> unprobed =
                    allowed.stream().filter(node -> probed.add(keyOf(node))).toList();
            ask(ServerAccess.findListening(unprobed, TIMEOUT));
        }
        if (isRedisFleet) {
            ask(allowed);
        }
        Map<Node, Contact> result = new LinkedHashMap<>();
        nodes.forEach(node -> result.put(
                node,
                isRedisFleet && ServerAccess.addressOf(node).isPresent()
                        ? contacts.getOrDefault(keyOf(node), Contact.of(Status.NOT_ASKED, ""))
                        : Contact.of(Status.NOT_REDIS, "")));
        return result;
    }

    private void ask(List<Node> nodes) {
        List<Node> unknown = nodes.stream()
                .filter(node -> !contacts.containsKey(keyOf(node)))
                .toList();
        if (unknown.isEmpty()) {
            return;
        }
        try (NodeClientFactory factory = NodeClientFactory.unfenced(
                defaults -> access.options().apply(defaults).withReplyTimeout(TIMEOUT))) {
            Survey<InfoReply> survey =
                    Survey.collect(unknown, node -> factory.newClient(node).info("default"));
            survey.answers().forEach((node, info) -> contacts.put(keyOf(node), new Contact(Status.ANSWERS, info, "")));
            survey.failures().forEach((node, failure) -> contacts.put(keyOf(node), classify(failure)));
        }
        isRedisFleet |= contacts.values().stream()
                .anyMatch(contact -> contact.status() == Status.ANSWERS
                        || REDIS_ERROR.matcher(contact.error()).find());
    }

    private static Contact classify(MoveException failure) {
        return Contact.of(
                failure.isNotListening() ? Status.STOPPED : failure.isRejection() ? Status.UNREADABLE : Status.SILENT,
                String.valueOf(failure.getMessage()));
    }

    /** Returns the nodes whose servers run. */
    List<Node> running(Collection<Node> nodes) {
        return contact(nodes).entrySet().stream()
                .filter(entry -> entry.getValue().isRunning())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the versions and routers that the in-sync servers of the revisions have seen. */
    SeenVersions seen(Revision... revisions) {
        Map<String, Node> nodes = new LinkedHashMap<>();
        running(Stream.of(revisions)
                        .flatMap(revision -> SeenVersions.nodesToQuery(revision).stream())
                        .toList())
                .forEach(node -> nodes.putIfAbsent(keyOf(node), node));
        List<Node> unknown = nodes.values().stream()
                .filter(node -> !versions.containsKey(keyOf(node)))
                .toList();
        unknown.forEach(node -> versions.put(keyOf(node), Optional.empty()));
        SeenVersions.read(unknown, access.options())
                .servers()
                .forEach(server -> versions.put(keyOf(server.node()), Optional.of(server)));
        return new SeenVersions(nodes.keySet().stream()
                .flatMap(key -> versions.getOrDefault(key, Optional.empty()).stream())
                .toList());
    }

    /** Without a scheme, an address may also belong to memcached or any other server. */
    private static boolean namesRedis(Node node) {
        return String.valueOf(node.address()).regionMatches(true, 0, "redis", 0, 5)
                && String.valueOf(node.address()).contains("://");
    }

    private static String keyOf(Node node) {
        return node.id() + "\n" + node.address();
    }
}
