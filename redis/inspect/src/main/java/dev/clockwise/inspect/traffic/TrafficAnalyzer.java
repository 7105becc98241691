package dev.clockwise.inspect.traffic;

import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.inspect.traffic.Operation.Kind;
import dev.clockwise.topology.text.Formatting;
import dev.clockwise.wire.command.CommandKind;
import dev.clockwise.wire.command.CommandSpec;
import dev.clockwise.wire.command.CommandTable;
import dev.clockwise.wire.command.KeyPositions;
import dev.clockwise.wire.command.RoutingMode;
import dev.clockwise.wire.reply.InfoReply;
import dev.clockwise.wire.reply.MonitorLine;
import dev.clockwise.wire.reply.MonitorParser;
import dev.clockwise.wire.resp.Request;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Turns one server's MONITOR lines into {@linkplain Operation operations}, in bounded memory. Not thread-safe. */
public final class TrafficAnalyzer {

    /** The start of the keys and channels that routers and movers use for themselves. */
    private static final String INTERNAL_PREFIX = "clockwise:";

    private static final Set<String> EXPIRY_COMMANDS = Set.of("expire", "pexpire", "expireat", "pexpireat", "persist");

    private final CommandTable table;
    private final Consumer<Operation> sink;
    private final Transactions transactions;
    private final RouterRequirements requirements = new RouterRequirements();
    private final KeyPositions positions = new KeyPositions((key, patternPrefix) -> true);

    /** The last line from a client. The commands of a script follow the line of its caller. */
    private @Nullable MonitorLine caller;

    private final List<String> scriptKeys = new ArrayList<>();
    private Kind scriptKind = Kind.SCRIPT;
    private int database;
    private long commands;
    private long invalidLines;
    private boolean missedKeys;
    private final Set<String> seenCommands = new HashSet<>();
    private List<String> unseenCommands = List.of();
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

    /** Analyzes the lines of a log. */
    public void read(InputStream log) throws IOException {
        MonitorParser parser = newParser();
        byte[] block = new byte[1 << 16];
        for (int length = log.read(block); length >= 0; length = log.read(block)) {
            int from = 0;
            for (int i = 0; i < length; i++) {
                if (block[i] == '\n') {
                    parser.append(block, from, i);
                    endLine(parser);
                    from = i + 1;
                }
            }
            parser.append(block, from, length);
        }
        endLine(parser);
    }

    private void endLine(MonitorParser parser) {
        boolean blank = parser.isBlank();
        MonitorLine line = parser.endLine();
        if (line != null) {
            accept(line);
        } else if (!blank) {
            invalidLines++;
        }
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
                missedKeys |= table.find(line.command()) == null; // unknown subcommands, as of CLIENT, have no keys
            } else if (line.words().size() < Math.abs(spec.arity())) {
                invalidLines++;
            } else {
                seenCommands.add(spec.name());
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
        missedKeys |= !line.complete() && spec.singleKeyIndex() == 0;
        List<String> keys = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            keys.add(line.word(positions.argumentIndex(i)));
        }
        keys.removeIf(key -> key.startsWith(INTERNAL_PREFIX));
        return keys;
    }

    private void analyze(CommandSpec spec, Request request, MonitorLine line, List<String> keys, boolean inScript) {
        String name = spec.name();
        switch (spec.routingMode(request)) {
            case CHANNEL -> {} // a channel matters only in a script or transaction
            case SPLIT -> emit(Kind.SPLIT, name, keys);
            case BLOCKING -> emit(Kind.BLOCKING, name, keys);
            default -> emit(spec.isScript() ? Kind.SCRIPT : Kind.COMMAND, name, keys);
        }
        switch (name) {
            case "multi" -> transactions.begin();
            case "watch" -> transactions.watch(keys);
            case "unwatch" -> transactions.unwatch();
            case "exec", "discard", "reset" -> transactions.end(name.equals("exec"));
            default -> {
                CommandKind effect = spec.kind(request);
                boolean untyped = effect == CommandKind.DELETE || EXPIRY_COMMANDS.contains(name);
                Kind simplest =
                        effect == CommandKind.OVERWRITE ? Kind.SET_BATCH : untyped ? Kind.BATCH : Kind.TRANSACTION;
                addToCaller(
                        simplest, spec.isScript() && keys.isEmpty() ? List.of("") : keys, inScript || spec.isScript());
            }
        }
        if (inScript || name.startsWith("sort")) {
            for (String pattern : patterns(name, line)) {
                List<String> related = new ArrayList<>(keys);
                related.add(scriptKeys.isEmpty() ? "" : scriptKeys.get(0));
                related.add(pattern.split("[*?\\[\\\\]", 2)[0]);
                emit(Kind.PATTERN, name, related);
            }
        }
    }

    /** Returns the patterns of the keys that a command uses without naming them. */
    private static List<String> patterns(String command, MonitorLine line) {
        return switch (command) {
            case "keys" -> List.of(line.word(1));
            case "flushdb", "flushall", "randomkey", "dbsize" -> List.of("*");
            case "scan" -> List.of(optionValues(line, "(?i)match").findFirst().orElse("*"));
            case "sort", "sort_ro" ->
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
                scriptKind = Kind.PARTIAL;
                emitScript();
                scriptKeys.subList(1, scriptKeys.size()).clear();
            }
        }
    }

    private void emitScript() {
        emit(scriptKind, caller == null ? "eval" : caller.command(), List.copyOf(scriptKeys));
    }

    private void endScript() {
        if (scriptKeys.size() > 1) {
            emitScript();
        }
        scriptKeys.clear();
        scriptKind = Kind.SCRIPT;
    }

    private void emit(Kind kind, String command, List<String> keys) {
        if (!keys.isEmpty()) {
            sink.accept(new Operation(kind, command, caller == null ? "" : caller.client(), database, keys));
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
            scriptKind = Kind.PARTIAL;
            emitScript();
        }
        endScript();
        transactions.endBurst(ranDuringSample("watch", calls), truncated && ranDuringSample("exec", calls));
    }

    /** Finds the commands that can combine keys and ran only in the gaps, from the final INFO commandstats. */
    void findUnseenCommands(InfoReply calls) {
        unseenCommands = calls.fields().keySet().stream()
                .map(field -> field.replaceFirst("^cmdstat_", ""))
                .filter(name -> ranDuringSample(name, calls) && !seenCommands.contains(name) && canCombineKeys(name))
                .map(Operation::displayName)
                .sorted()
                .toList();
    }

    private boolean canCombineKeys(String command) {
        CommandSpec spec = table.find(command);
        return command.equals("exec")
                || (spec != null
                        && spec.kind() != CommandKind.KEYLESS
                        && spec.singleKeyIndex() == 0
                        && spec.routingMode() != RoutingMode.SPLIT);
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

    /** Returns why keys that belong together may not have been reported, if there is a known reason. */
    public Optional<String> missedKeysReason() {
        if (missedKeys) {
            return Optional.of("a command is unknown or has over 100,000 arguments");
        }
        return unseenCommands.isEmpty()
                ? Optional.empty()
                : Optional.of(Formatting.list(unseenCommands, 3) + " ran only while MONITOR was stopped");
    }
}
