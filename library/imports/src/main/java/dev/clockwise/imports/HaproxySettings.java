package dev.clockwise.imports;

import dev.clockwise.topology.text.Wording;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What a section of HAProxy says of placement; a section begins with what its defaults say. Not thread-safe.
 */
final class HaproxySettings {

    /** A free name follows these options of a server. So {@code track backup} does not make a backup server. */
    private static final Set<String> BEFORE_A_NAME = Set.of(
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

    /** Words that the topology says. */
    private static final Set<String> TAKEN =
            Set.of("weight", "id", "guid", "hash-key", "backup", "no-backup", "disabled", "enabled", "no-disabled");

    /** The words of the balance line; empty where there is none. */
    List<Word> balance = List.of();

    /** The words of the hash-type line; empty where there is none. */
    List<Word> hashType = List.of();

    /** The factor of bounded loads; null where there is none. */
    @Nullable
    Word balanceFactor;

    /** The cookie that binds sessions; null where there is none. */
    @Nullable
    Word cookie;

    /** Whether the mode is http. */
    boolean http;

    /** What holds for servers that do not say otherwise. */
    ServerOptions server = new ServerOptions();

    /** What was left out of the section and of its defaults. */
    private final List<Consumer<Pool>> leftOut = new ArrayList<>();

    /** Lines of which nothing is in the topology. */
    private final List<List<Word>> lines = new ArrayList<>();

    HaproxySettings() {}

    /** A copy to go on with. */
    HaproxySettings(HaproxySettings other) {
        balance = other.balance;
        hashType = other.hashType;
        balanceFactor = other.balanceFactor;
        cookie = other.cookie;
        http = other.http;
        server = new ServerOptions(other.server);
        leftOut.addAll(other.leftOut);
        lines.addAll(other.lines);
    }

    /** Keeps a remark for every pool that uses this section. */
    void leaveOut(Consumer<Pool> telling) {
        leftOut.add(telling);
    }

    /** A line was left out. */
    void leaveOut(List<Word> line) {
        lines.add(line);
    }

    /** Reports a pool all that was left out. */
    void reportLeftOut(Pool pool) {
        leftOut.forEach(telling -> telling.accept(pool));
        lines.forEach(line -> HaproxyKeywords.report(pool, line, balance));
    }

    /** What stands after the address of a server, or in default-server. */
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

        /** Reads the options that move keys, and notes the line of all others. */
        void take(List<Word> words, HaproxySettings section) {
            Map<String, Word> given = new HashMap<>();
            for (int i = 0; i < words.size(); i++) {
                Word word = words.get(i);
                Word before = given.put(word.text(), word);
                if (before != null && TAKEN.contains(word.text())) {
                    section.leaveOut(pool -> pool.overridden(word, before));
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
                        i += BEFORE_A_NAME.contains(word.text()) ? 1 : 0;
                        // The word is not shown: it may be the value of an option, and secret.
                        section.leaveOut(pool -> {
                            if (Word.isAscii(word.text())) {
                                pool.ignore(word.place(), "other options of servers");
                            } else {
                                pool.unknown(word.place(), "an option with a character beyond ASCII");
                            }
                        });
                    }
                }
            }
        }

        private static Word value(List<Word> words, int index) {
            if (index >= words.size()) {
                throw words.get(index - 1)
                        .error(Wording.quoted(words.get(index - 1).text())
                                + " must stand before a value (was the end of the line)");
            }
            return words.get(index);
        }
    }
}
