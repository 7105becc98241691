package dev.clockwise.mover.traffic;

import dev.clockwise.Topology;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.wire.internal.command.CommandId;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.command.CommandTable;
import dev.clockwise.wire.internal.command.CommandTrait;
import dev.clockwise.wire.internal.command.Refusal;
import dev.clockwise.wire.internal.command.RoutingMode;
import dev.clockwise.wire.internal.reply.ClientEntry;
import dev.clockwise.wire.internal.reply.ClientName;
import dev.clockwise.wire.internal.reply.MonitorLine;
import dev.clockwise.wire.internal.resp.Request;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** What clients need from a router even with one node: settings, and commands that it rejects. Not thread-safe. */
public final class RouterRequirements {

    private static final int MAX_ENTRIES = 50;

    /** The default of {@code limits.request} with a heap of 256 MiB. */
    private static final int LARGE_VALUE_BYTES = 32 << 20;

    private final SortedMap<String, String> unsupported = new TreeMap<>();
    private final SortedSet<String> unknown = new TreeSet<>();
    private final SortedSet<String> calledEarlier = new TreeSet<>();

    /** The addresses of the clients that have been blocked since before the sample. */
    private final Set<String> blockedClients = new HashSet<>();

    /** Set members that look like key names: one for each first segment. */
    private final Map<String, String> indexedKeys = new HashMap<>();

    private boolean clientsListed;

    private boolean unixSocket;
    private long largestValue;
    private int highestDatabase;

    private String client = "";

    /** A command that the router rejects if the client's consecutive commands turn out to be a transaction. */
    private @Nullable String notTransactional;

    private int lastDatabase;

    void add(CommandSpec spec, Request request, MonitorLine line, @Nullable Refusal refusal) {
        String target = spec.targetDatabaseIndex(request) > 0 ? line.word(spec.targetDatabaseIndex(request)) : "";
        addDatabase(Math.max(
                line.database(), !target.isEmpty() && target.matches("\\d{1,9}") ? Integer.parseInt(target) : 0));
        if (line.client().equals("lua")) {
            return;
        }
        blockedClients.remove(line.client());
        if (spec.id() == CommandId.SADD && indexedKeys.size() < MAX_ENTRIES) {
            int end = KeyNames.segmentEnd(line.word(1), 0);
            if (end > 0 && line.word(2).regionMatches(0, line.word(1), 0, end)) {
                indexedKeys.put(line.word(1).substring(0, end), line.word(2));
            }
        }
        unixSocket |= line.client().startsWith("unix:");
        largestValue = Math.max(largestValue, line.longestWord());
        if (refusal != null && !spec.has(CommandTrait.CLIENT_PROBE)) {
            reject(Operation.displayName(spec.name()), refusal.reasonAndRemedy());
        } else if (spec.isSingleNodeOnly()) {
            reject(Operation.displayName(spec.name()), spec.singleNodeRefusal().reasonAndRemedy());
        }
        if (!client.equals(line.client()) || spec.id() == CommandId.MULTI) {
            notTransactional = null;
        }
        if (spec.id() == CommandId.EXEC && notTransactional != null) {
            reject(Operation.displayName(notTransactional) + " in MULTI", "send it outside the transaction");
        } else if ((spec.routingMode() != RoutingMode.TRANSACTION && !spec.isAllowedInTransaction())
                || (spec.id() == CommandId.SELECT && line.database() != lastDatabase)) {
            notTransactional = spec.name();
        }
        client = line.client();
        lastDatabase = line.database();
    }

    void addUnknown(MonitorLine line) {
        addDatabase(line.database());
        String subcommand = line.command() + "|" + line.word(1).toLowerCase(Locale.ROOT);
        if (!CommandTrait.CLIENT_PROBE.appliesTo(subcommand) && unknown.size() < MAX_ENTRIES) {
            unknown.add(Operation.displayName(line.command()));
        }
    }

    /** Adds the connections that are open at the start of the sample. Later lists are ignored. */
    public void addClients(List<ClientEntry> clients) {
        if (clientsListed) {
            return;
        }
        clientsListed = true;
        clients.stream()
                .filter(ClientEntry::isWaitingForKeys)
                .map(ClientEntry::address)
                .forEach(blockedClients::add);
        // A client enables tracking when it connects, so MONITOR seldom shows that.
        if (clients.stream()
                .anyMatch(client -> client.hasFlag('t')
                        && !ClientName.isClockwise(client.name().toString()))) {
            CommandSpec tracking = Objects.requireNonNull(CommandTable.redis7().find("client|tracking"));
            reject(Operation.displayName(tracking.name()), tracking.refusal().reasonAndRemedy());
        }
    }

    /** Records that a database is in use. */
    public void addDatabase(int database) {
        if (database < Topology.MAX_DATABASES) {
            highestDatabase = Math.max(highestDatabase, database);
        } else {
            reject("SELECT " + database, "a router serves at most " + Topology.MAX_DATABASES + " databases");
        }
    }

    /** Adds a command that the server's statistics have counted. */
    void addCounted(CommandSpec spec) {
        if (spec.has(CommandTrait.STREAMS_COMMANDS) || spec.has(CommandTrait.CLIENT_PROBE)) {
            return;
        }
        if (spec.routingMode() == RoutingMode.REFUSED || spec.isSingleNodeOnly() || spec.id() == CommandId.CONFIG_SET) {
            calledEarlier.add(Operation.displayName(spec.name()));
        }
    }

    private void reject(String command, String reason) {
        if (unsupported.size() < MAX_ENTRIES) {
            unsupported.put(command, reason);
        }
    }

    /** Returns the sampled commands that a router rejects, with the reasons. */
    public SortedMap<String, String> unsupported() {
        return unsupported;
    }

    public int highestDatabase() {
        return highestDatabase;
    }

    /** Returns what else the operator should check. */
    public List<String> notes(List<String> shardPrefixes) {
        List<String> notes = new ArrayList<>();
        List<String> earlier = calledEarlier.stream()
                .filter(name -> !unsupported.containsKey(name))
                .toList();
        if (!earlier.isEmpty()) {
            notes.add(
                    "The server's statistics also count " + Formatting.list(earlier, MAX_ENTRIES)
                            + ", which routers reject or limit to one node: check that they came from tools, not from applications.");
        }
        if (!unknown.isEmpty()) {
            notes.add("The keys of " + Formatting.list(List.copyOf(unknown), 5)
                    + " are unknown: pass the address of a server that describes them in its reply to COMMAND.");
        }
        if (!blockedClients.isEmpty()) {
            notes.add(
                    Formatting.plural(blockedClients.size(), "client was", "clients were")
                            + " blocked during the whole sample, on unknown keys: give each idle worker a job, and assess again.");
        }
        shardPrefixes.stream()
                .filter(prefix -> indexedKeys.values().stream().anyMatch(key -> key.startsWith(prefix)))
                .forEach(prefix -> notes.add("A set lists the names of other keys under " + KeyNames.display(prefix)
                        + ", as cache tags do. A script that follows such names"
                        + " silently misses sharded keys: assess again if the sample had no tag invalidation."));
        if (unixSocket) {
            notes.add(
                    "Clients on the Unix socket cannot be told apart, and routers accept only TCP: switch them to TCP, and assess again.");
        }
        if (largestValue > LARGE_VALUE_BYTES) {
            notes.add("A value has " + Formatting.bytes(largestValue)
                    + ": start the router with at least CLOCKWISE_JAVA_OPTS=-Xmx" + 10 * (largestValue >> 20) + "m.");
        }
        return notes;
    }
}
