package dev.clockwise.imports;

import dev.clockwise.topology.text.Formatting;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The placement-related settings of an HAProxy section, initialized from its defaults section. Not thread-safe. */
final class HaproxySettings {

    /**
     * Server options followed by an arbitrary name, which must be skipped so that {@code track backup} is not read as
     * the {@code backup} option.
     */
    private static final Set<String> OPTIONS_WITH_NAME = Set.of(
            "addr",
            "agent-addr",
            "agent-send",
            "check-sni",
            "cookie",
            "interface",
            "namespace",
            "resolvers",
            "track",
            "verifyhost");

    private static final Set<String> IMPORTED_OPTIONS =
            Set.of("weight", "id", "guid", "hash-key", "backup", "no-backup", "disabled", "enabled", "no-disabled");

    /** The words of the {@code balance} line, or empty if there is none. */
    List<Word> balance = List.of();

    /** The words of the {@code hash-type} line, or empty if there is none. */
    List<Word> hashType = List.of();

    /** The {@code hash-balance-factor}, or null if there is none. */
    @Nullable
    Word balanceFactor;

    /** The {@code cookie} directive for session affinity, or null if there is none. */
    @Nullable
    Word cookie;

    /** Whether the mode is http. */
    boolean http;

    /** The options from {@code default-server}. */
    ServerOptions serverDefaults = new ServerOptions();

    /** Remarks to add to each pool that uses these settings. */
    private final List<Consumer<Pool>> deferredRemarks = new ArrayList<>();

    /** Lines that are not imported. */
    private final List<List<Word>> unusedLines = new ArrayList<>();

    HaproxySettings() {}

    /** Creates a copy. */
    HaproxySettings(HaproxySettings other) {
        balance = other.balance;
        hashType = other.hashType;
        balanceFactor = other.balanceFactor;
        cookie = other.cookie;
        http = other.http;
        serverDefaults = new ServerOptions(other.serverDefaults);
        deferredRemarks.addAll(other.deferredRemarks);
        unusedLines.addAll(other.unusedLines);
    }

    /** Records a remark for every pool that uses these settings. */
    void recordUnused(Consumer<Pool> remark) {
        deferredRemarks.add(remark);
    }

    /** Records a line that is not imported. */
    void recordUnused(List<Word> line) {
        unusedLines.add(line);
    }

    /** Adds remarks to the pool for everything that was not imported. */
    void reportUnused(Pool pool) {
        deferredRemarks.forEach(remark -> remark.accept(pool));
        unusedLines.forEach(line -> HaproxyKeywords.report(pool, line, balance));
    }

    /** The options of a {@code server} or {@code default-server} line. */
    static final class ServerOptions {

        long weight = 1;
        boolean backup;
        boolean disabled;
        boolean cookie;
        boolean tls;

        @Nullable
        Word id;

        @Nullable
        Word guid;

        @Nullable
        Word hashKey;

        @Nullable
        Word agent;

        ServerOptions() {}

        ServerOptions(ServerOptions other) {
            weight = other.weight;
            backup = other.backup;
            disabled = other.disabled;
            cookie = other.cookie;
            tls = other.tls;
            hashKey = other.hashKey;
            agent = other.agent;
        }

        /** Parses the options that affect placement, and records a remark for all others. */
        void parse(List<Word> words, HaproxySettings section) {
            Map<String, Word> seen = new HashMap<>();
            for (int i = 0; i < words.size(); i++) {
                Word word = words.get(i);
                Word previous = seen.put(word.text(), word);
                if (previous != null && IMPORTED_OPTIONS.contains(word.text())) {
                    section.recordUnused(pool -> pool.noteOverridden(word, previous));
                }
                switch (word.text()) {
                    case "weight" -> weight = value(words, ++i).integer("weight", 0, 256);
                    case "id" -> id = value(words, ++i);
                    case "guid" -> guid = value(words, ++i);
                    case "hash-key" -> hashKey = value(words, ++i);
                    case "backup" -> backup = true;
                    case "no-backup" -> backup = false;
                    case "disabled" -> disabled = true;
                    case "enabled", "no-disabled" -> disabled = false;
                    case "agent-check" -> agent = word;
                    default -> {
                        cookie |= word.is("cookie");
                        tls = word.is("ssl") || (tls && !word.is("no-ssl"));
                        i += OPTIONS_WITH_NAME.contains(word.text()) ? 1 : 0;
                        // Do not quote the word: it may be a secret option value.
                        section.recordUnused(pool -> {
                            if (Word.isAscii(word.text())) {
                                pool.ignore(word.place(), "other server options");
                            } else {
                                pool.warnUnknown(word.place(), "an option with a non-ASCII character");
                            }
                        });
                    }
                }
            }
        }

        private static Word value(List<Word> words, int index) {
            if (index >= words.size()) {
                throw words.get(index - 1)
                        .error(Formatting.quoted(words.get(index - 1).text())
                                + " must be followed by a value (was the end of the line)");
            }
            return words.get(index);
        }
    }
}
