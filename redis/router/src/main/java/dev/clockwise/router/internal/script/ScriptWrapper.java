package dev.clockwise.router.internal.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.clockwise.router.internal.fence.Sha1;
import dev.clockwise.wire.internal.command.CommandId;
import dev.clockwise.wire.internal.command.CommandKind;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.command.CommandTable;
import dev.clockwise.wire.internal.command.RoutingMode;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The wrapped form of a client's Lua script, which checks each call of the script and returns a {@link ScriptReport}.
 * Line numbers are preserved. The Lua side is in {@code wrapper.lua}. The text does not depend on the topology, because
 * each call passes its settings as a further {@linkplain #argument argument}. Thread-safe.
 */
public final class ScriptWrapper {
    private static final String SUFFIX = LuaSource.load(ScriptWrapper.class, "wrapper.lua");
    private static final byte[] TOKEN = ScriptReport.TOKEN.getBytes(ISO_8859_1);
    private static final String RUN_ONCE = LuaSource.load(ScriptWrapper.class, "run-once.lua");

    private static final Pattern PLACEHOLDER = Pattern.compile("__[A-Z]{3}[A-Z_]*");
    private static final Pattern SHEBANG = Pattern.compile("#![^\n]*(?=\n)");

    /** Matches Lua comments, strings and identifiers. One that is not terminated reaches to the end of the text. */
    private static final Pattern LUA_TOKEN = Pattern.compile(
            "(?:--)?\\[(=*+)\\[.*?(?:\\]\\1\\]|\\z)|--[^\r\n]*+|\"(?:[^\"\\\\]++|\\\\.)*+\"?|'(?:[^'\\\\]++|\\\\.)*+'?|\\w++",
            Pattern.DOTALL);

    private static final Pattern QUOTED_WORD = Pattern.compile("[\"']\\w{3,24}[\"']");
    private static final Pattern LINE_END = Pattern.compile("\r\n|\n\r|[\r\n]");

    /** Whether the wrapper reports the undeclared keys that a script writes. */
    public enum Replication {
        OFF('-'),
        ON('0'),
        /** Like {@link #ON}, but a first write that needs memory is refused. */
        REPLICA_IS_FULL('1');

        private final char code;

        Replication(char code) {
            this.code = code;
        }
    }

    private final String shebang;

    /** The text between the shebang and {@link #SUFFIX}. */
    private final String head;

    /** The replacement for each of the {@link #PLACEHOLDER}s. The suffix is much larger than most scripts, so it is not kept. */
    private final Map<String, String> values;

    private volatile byte @Nullable [] textSha;

    ScriptWrapper(byte[] body, String sha) {
        String text = new String(body, ISO_8859_1);
        Matcher firstLine = SHEBANG.matcher(text);
        shebang = firstLine.lookingAt() ? firstLine.group() : "";
        int copied = shebang.isEmpty() ? 0 : shebang.length() + 1;
        int line = shebang.isEmpty() ? 1 : 2;
        // Lua gives a function with varargs a local table named arg, and allocates it with every call.
        String parameters = text.contains("...") ? "(...) " : "() ";
        StringBuilder out = new StringBuilder(shebang.isEmpty() ? "" : "\n")
                .append("local __G, __line, redis, server, _G, loadstring = _G local function __script")
                .append(parameters);
        Set<String> quotedWords = new TreeSet<>();
        boolean indirect = false;
        boolean hasServer = false;
        for (Matcher tokens = LUA_TOKEN.matcher(text).region(copied, text.length()); tokens.find(); ) {
            String token = tokens.group();
            if (token.equals("return")) {
                String before = text.substring(copied, tokens.start());
                line += countLineEnds(before);
                out.append(before).append(" __line=").append(line).append(' ');
                copied = tokens.start();
            } else if (QUOTED_WORD.matcher(token).matches()) {
                quotedWords.add(token.substring(1, token.length() - 1));
            }
            indirect |= token.equals("_G") || token.equals("loadstring");
            hasServer |= token.equals("server");
        }
        line += countLineEnds(text.substring(copied));
        head = out.append(text, copied, text.length()).append(" \nend ").toString();
        values = Map.of(
                "__SHA",
                sha,
                "__LINES",
                Integer.toString(line),
                "__HAS_SERVER",
                Boolean.toString(hasServer),
                "__INDIRECT",
                Boolean.toString(indirect),
                "__READS",
                matchCommands(quotedWords, spec -> spec.singleKeyIndex() == 1 && spec.kind() == CommandKind.READ),
                "__WRITES",
                matchCommands(quotedWords, ScriptWrapper::writesOneKey),
                "__HAS_ONLY_KEYS",
                matchCommands(quotedWords, ScriptWrapper::hasOnlyKeys));
    }

    /** Excludes MOVE, whose target database must be checked. */
    private static boolean writesOneKey(CommandSpec spec) {
        return spec.singleKeyIndex() == 1 && spec.kind() != CommandKind.READ && spec.id() != CommandId.MOVE;
    }

    private static boolean hasOnlyKeys(CommandSpec spec) {
        return (spec.routingMode() == RoutingMode.SPLIT && spec.keyStep() == 1) || spec.id() == CommandId.RPOPLPUSH;
    }

    private String wrapped() {
        return head + PLACEHOLDER.matcher(SUFFIX).replaceAll(word -> values.get(word.group()));
    }

    private static int countLineEnds(String text) {
        return (int) LINE_END.matcher(text).results().count();
    }

    /** Returns a Lua condition on {@code name}. Comparing interned strings is much faster than building a table per call. */
    private static String matchCommands(Set<String> words, Predicate<CommandSpec> filter) {
        StringBuilder condition = new StringBuilder("(false");
        for (String word : words) {
            CommandSpec spec = CommandTable.redis7().find(word.toLowerCase(Locale.ROOT));
            if (spec != null && filter.test(spec)) {
                condition.append(" or name=='").append(word).append('\'');
            }
        }
        return condition.append(')').toString();
    }

    /** Returns the text for EVAL. */
    public byte[] text() {
        return (shebang + wrapped()).getBytes(ISO_8859_1);
    }

    /** Returns the SHA of the {@link #text}. */
    public byte[] textSha() {
        byte[] sha = textSha;
        if (sha == null) {
            sha = Sha1.hex(text()).getBytes(ISO_8859_1);
            textSha = sha;
        }
        return sha;
    }

    /**
     * Returns the text for SCRIPT LOAD. It has a SHA of its own, because Redis 7.4 and newer evict a script that they first
     * received with EVAL, even after it was loaded.
     */
    public byte[] copy() {
        return (shebang + wrapped() + "--").getBytes(ISO_8859_1);
    }

    /** Returns a text for EVAL that many scripts share. It compiles and runs its last argument, {@link #runOnceArgument}. */
    public byte[] runOnceText() {
        return (shebang + "\n" + RUN_ONCE).getBytes(ISO_8859_1);
    }

    public byte[] runOnceArgument() {
        return wrapped().getBytes(ISO_8859_1);
    }

    /**
     * Returns the argument that follows the client's: the token of reports, the code for replication, and, unless the
     * guard is off, {@code e} or {@code r} and the rule. Routers call each other's copies without a guard, so the first two
     * parts must not change.
     *
     * @param rule see {@link dev.clockwise.router.internal.route.GuardRule}
     */
    public static byte[] argument(Replication replication, GuardMode mode, byte[] rule) {
        int length = TOKEN.length;
        byte[] argument = Arrays.copyOf(TOKEN, length + (mode == GuardMode.OFF ? 1 : 2 + rule.length));
        argument[length] = (byte) replication.code;
        if (mode != GuardMode.OFF) {
            argument[length + 1] = (byte) (mode == GuardMode.ENFORCE ? 'e' : 'r');
            System.arraycopy(rule, 0, argument, length + 2, rule.length);
        }
        return argument;
    }
}
