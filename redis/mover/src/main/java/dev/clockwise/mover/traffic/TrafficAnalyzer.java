package dev.clockwise.mover.traffic;

import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.mover.traffic.Operation.Kind;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.wire.internal.command.CommandId;
import dev.clockwise.wire.internal.command.CommandKind;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.command.CommandTable;
import dev.clockwise.wire.internal.command.DataType;
import dev.clockwise.wire.internal.command.KeyPositions;
import dev.clockwise.wire.internal.command.RoutingMode;
import dev.clockwise.wire.internal.reply.InfoReply;
import dev.clockwise.wire.internal.reply.MonitorLine;
import dev.clockwise.wire.internal.reply.MonitorParser;
import dev.clockwise.wire.internal.resp.Request;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Turns one server's MONITOR lines into {@linkplain Operation operations}, in bounded memory. Not thread-safe. */
public final class TrafficAnalyzer {

    /** The start of the keys and channels that routers and movers use for themselves. */
    private static final String INTERNAL_PREFIX = "clockwise:";

    private static final String UNKNOWN_COMMAND = "a command is unknown or has over 100,000 arguments";

    private final CommandTable table;
    private final Consumer<Operation> sink;
    private final Transactions transactions;
    private final RouterRequirements requirements = new RouterRequirements();
    private final KeyPositions positions = new KeyPositions((key, pattern) -> true);

    /** The last line from a client. The commands of a script follow the line of its caller. */
    private @Nullable MonitorLine caller;

    private final List<String> scriptKeys = new ArrayList<>();
    private Kind scriptKind = Kind.SCRIPT;
    private int database;
    private long commands;
    private long invalidLines;
    private @Nullable String missedKeysReason;
    private final Map<String, Long> seenCalls = new HashMap<>();
    private List<String> commandsInGaps = List.of();
    private List<String> unseenCommands = List.of();
    private InfoReply lifetimeCalls = new InfoReply(Map.of());
    private InfoReply initialCalls = new InfoReply(Map.of());

    TrafficAnalyzer(CommandTable table, Consumer<Operation> sink) {
        this.table = table;
        this.sink = sink;
        this.transactions = new Transactions(sink);
    }

    /** Returns an analyzer that also knows the commands that a server adds to those of Redis 7. */
    public static TrafficAnalyzer of(@Nullable BlockingNodeClient server, Consumer<Operation> sink) {
        CommandTable table = CommandTable.redis7();
        return new TrafficAnalyzer(
                server == null
                        ? table
                        : table.learn(server.send("COMMAND"), server.node().id()),
                sink);
    }

    static MonitorParser newParser() {
        return new MonitorParser(256, 100_000);
    }

    /** Counts a line of a log that is not a whole command. */
    void skipLine() {
        invalidLines++;
    }

    /** Reports the current script as incomplete, because the lines may end within it. */
    void markScriptPartial() {
        scriptKind = Kind.PARTIAL;
        emitScript();
    }

    /** Analyzes a line that was cut off, if its keys precede the cut. */
    void acceptTruncated(MonitorLine line) {
        skipLine();
        CommandSpec spec = table.find(line.command() + "|" + line.word(1));
        spec = spec == null ? table.find(line.command()) : spec;
        int lastKey = spec == null ? 0 : spec.routingMode() == RoutingMode.CHANNEL ? 1 : spec.singleKeyIndex();
        if (spec == null
                || (lastKey == 0 && spec.kind() != CommandKind.KEYLESS)
                || line.words().size() <= lastKey) {
            missedKeysReason = describeTruncation(line);
            return;
        }
        List<byte[]> words = new ArrayList<>(line.words());
        while (words.size() < Math.abs(spec.arity())) {
            words.add(new byte[0]);
        }
        accept(new MonitorLine(line.database(), line.client(), words, false, line.longestWord()));
    }

    private static String describeTruncation(MonitorLine line) {
        String command = line.words().isEmpty() ? "a command" : Operation.displayName(line.command());
        return command + " was cut off, and may lack keys";
    }

    /** Analyzes the next line. */
    public void accept(MonitorLine line) {
        commands++;
        boolean inScript = line.client().equals("lua");
        if (!inScript) {
            endScript();
            caller = line;
            transactions.select(line);
        }
        database = line.database();
        Request request = line.toRequest();
        try {
            CommandSpec spec = table.find(request);
            if (spec == null) {
                requirements.addUnknown(line);
                if (table.find(line.command()) == null) { // unknown subcommands, as of CLIENT, have no keys
                    missedKeysReason = UNKNOWN_COMMAND;
                }
            } else if (line.words().size() < Math.abs(spec.arity())) { // cut off between two words
                commands--;
                acceptTruncated(line);
            } else {
                seenCalls.merge(spec.name(), 1L, Long::sum);
                List<String> keys = findKeys(spec, request, line);
                requirements.add(spec, request, line, inScript ? null : positions.refusal());
                analyze(spec, request, line, keys, inScript);
            }
        } finally {
            request.release();
        }
    }

    private List<String> findKeys(CommandSpec spec, Request request, MonitorLine line) {
        int count = spec.routingMode() == RoutingMode.CHANNEL
                ? spec.findChannels(request, positions)
                : spec.findKeys(request, positions);
        if (!line.complete() && spec.singleKeyIndex() == 0 && spec.kind() != CommandKind.KEYLESS) {
            missedKeysReason = UNKNOWN_COMMAND;
        } else if (count == CommandSpec.REFUSED && positions.refusal() == null) {
            missedKeysReason = describeTruncation(line);
        }
        List<String> keys = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            keys.add(line.word(positions.argumentIndex(i)));
        }
        keys.removeIf(key -> key.startsWith(INTERNAL_PREFIX));
        return keys;
    }

    private void analyze(CommandSpec spec, Request request, MonitorLine line, List<String> keys, boolean inScript) {
        switch (spec.routingMode(request)) {
            case CHANNEL -> {} // a channel matters only in a script or transaction
            case SPLIT -> emit(Kind.SPLIT, spec.name(), spec.dataType(), keys);
            case BLOCKING -> emit(Kind.BLOCKING, spec.name(), spec.dataType(), keys);
            default -> emit(spec.isScript() ? Kind.SCRIPT : Kind.COMMAND, spec.name(), spec.dataType(), keys);
        }
        switch (spec.id()) {
            case MULTI -> transactions.begin();
            case WATCH -> transactions.watch(keys);
            case UNWATCH -> transactions.unwatch();
            case EXEC, DISCARD, RESET -> transactions.end(spec.id() == CommandId.EXEC);
            default -> {
                Kind batch = spec.kind() == CommandKind.OVERWRITE ? Kind.SET_BATCH : Kind.BATCH;
                Kind simplest = line.complete() && spec.isPlainWrite(request) ? batch : Kind.TRANSACTION;
                addToCaller(
                        simplest, spec.isScript() && keys.isEmpty() ? List.of("") : keys, inScript || spec.isScript());
            }
        }
        if (inScript || spec.id() == CommandId.SORT || spec.id() == CommandId.SORT_RO) {
            for (String pattern : patterns(spec, line)) {
                List<String> related = new ArrayList<>(keys);
                related.add(scriptKeys.isEmpty() ? "" : scriptKeys.get(0));
                if (pattern.indexOf('{') >= 0) {
                    related.add(pattern); // for its hash tag
                }
                related.add(pattern.split("[*?\\[\\\\]", 2)[0]);
                emit(Kind.PATTERN, spec.name(), DataType.PLAIN, related);
            }
        }
    }

    /** Returns the patterns of the keys that a command uses without naming them. */
    private static List<String> patterns(CommandSpec spec, MonitorLine line) {
        return switch (spec.id()) {
            case KEYS -> List.of(line.word(1));
            case FLUSHDB, FLUSHALL, RANDOMKEY, DBSIZE -> List.of("*");
            case SCAN -> List.of(optionValues(line, "(?i)match").findFirst().orElse("*"));
            case SORT, SORT_RO ->
                optionValues(line, "(?i)by|get")
                        .filter(value -> value.contains("*"))
                        .toList();
            default -> List.of();
        };
    }

    private static Stream<String> optionValues(MonitorLine line, String option) {
        return IntStream.range(3, line.words().size())
                .filter(i -> line.word(i - 1).matches(option))
                .mapToObj(line::word);
    }

    private void addToCaller(Kind simplestTransaction, List<String> keys, boolean script) {
        transactions.add(simplestTransaction, keys);
        if (script) {
            scriptKeys.addAll(keys);
            if (scriptKeys.size() > Transactions.MAX_KEYS) {
                markScriptPartial();
                scriptKeys.subList(1, scriptKeys.size()).clear();
            }
        }
    }

    private void emitScript() {
        emit(scriptKind, caller == null ? "eval" : caller.command(), DataType.PLAIN, List.copyOf(scriptKeys));
    }

    private void endScript() {
        if (scriptKeys.size() > 1) {
            emitScript();
        }
        scriptKeys.clear();
        scriptKind = Kind.SCRIPT;
    }

    private void emit(Kind kind, String command, DataType type, List<String> keys) {
        if (!keys.isEmpty()) {
            sink.accept(new Operation(kind, command, type, caller == null ? "" : caller.client(), database, keys));
        }
    }

    /** Records the server's {@code INFO commandstats} at the start of a live sample. */
    void beginSample(InfoReply calls) {
        initialCalls = calls;
    }

    private boolean ranDuringSample(String command, InfoReply calls) {
        String field = "cmdstat_" + command;
        return calls.number(field) != initialCalls.number(field); // CONFIG RESETSTAT lowers the count
    }

    /**
     * Ends a burst of a sample that has gaps. A server logs a script, and the body of a transaction, without
     * interruption, so only {@code truncated} output can end inside one.
     *
     * @param calls the server's {@code INFO commandstats} after the burst
     */
    void endBurst(InfoReply calls, boolean truncated) {
        if (truncated) {
            markScriptPartial();
        }
        endScript();
        transactions.endBurst(ranDuringSample("watch", calls), truncated && ranDuringSample("exec", calls));
    }

    /** Finds the commands that can combine keys and ran in the gaps, from the final INFO commandstats. */
    void findUnseenCommands(InfoReply calls) {
        unseenCommands = findUnseen(calls, name -> ranDuringSample(name, calls));
        commandsInGaps = findCombining(calls, name -> {
            long ran = calls.number("cmdstat_" + name) - initialCalls.number("cmdstat_" + name);
            return ran != 0 && ran != seenCalls(name);
        });
    }

    /** Adds the server's {@code INFO commandstats}, which includes rare commands and those that MONITOR hides. */
    public void addStatistics(InfoReply calls) {
        lifetimeCalls = calls;
        countedCommands(calls)
                .map(table::find)
                .filter(Objects::nonNull)
                .filter(spec -> !table.isContainer(spec)) // Redis 6.2 does not count subcommands separately
                .forEach(requirements::addCounted);
    }

    /** Returns the commands that can combine keys, and that the server has counted since its start but the sample lacks. */
    public List<String> missedCommands() {
        return findUnseen(lifetimeCalls, name -> true);
    }

    private List<String> findUnseen(InfoReply calls, Predicate<String> ran) {
        return findCombining(calls, name -> ran.test(name) && seenCalls(name) == 0);
    }

    private long seenCalls(String command) {
        return seenCalls.getOrDefault(command.toLowerCase(Locale.ROOT), 0L);
    }

    private List<String> findCombining(InfoReply calls, Predicate<String> filter) {
        return countedCommands(calls)
                .filter(name -> filter.test(name) && canCombineKeys(name))
                .map(Operation::displayName)
                .sorted()
                .toList();
    }

    private static Stream<String> countedCommands(InfoReply calls) {
        return calls.fields().keySet().stream()
                .filter(field -> field.startsWith("cmdstat_") && calls.number(field) > 0)
                .map(field -> field.substring("cmdstat_".length()));
    }

    private boolean canCombineKeys(String command) {
        CommandSpec spec = table.find(command);
        return spec != null
                && (spec.id() == CommandId.EXEC
                        || (spec.kind() != CommandKind.KEYLESS
                                && spec.singleKeyIndex() == 0
                                && spec.routingMode() != RoutingMode.SPLIT));
    }

    /** Reports the script or transaction in which the lines end. */
    public void finish() {
        endScript();
        transactions.finish();
    }

    public RouterRequirements requirements() {
        return requirements;
    }

    public long commands() {
        return commands;
    }

    public long invalidLines() {
        return invalidLines;
    }

    /** Returns the names of the commands that can combine keys and ran only in the gaps of a live sample. */
    public List<String> unseenCommands() {
        return unseenCommands;
    }

    /** Returns the names of the commands that can combine keys and ran at least once in the gaps of a live sample. */
    public List<String> commandsInGaps() {
        return commandsInGaps;
    }

    /** Returns why keys that belong together may not have been reported, if there is a known reason. */
    public Optional<String> missedKeysReason() {
        if (missedKeysReason != null) {
            return Optional.of(missedKeysReason);
        }
        return unseenCommands.isEmpty()
                ? Optional.empty()
                : Optional.of(Formatting.list(unseenCommands, 3) + " ran only while MONITOR was stopped");
    }
}
