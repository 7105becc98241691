package dev.clockwise.imports;

import dev.clockwise.topology.text.Wording;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** What {@code CLUSTER NODES} of Redis prints, or the {@code nodes.conf} that it keeps. */
final class RedisNodesImporter {

    private static final Pattern TYPICAL =
            Pattern.compile("\\s*+[0-9a-f]{40}\\s++\\S++\\s++[a-z,?]++\\s++(-|[0-9a-f]{40})\\s.*");

    /** What is left of a node in a line that was cut or wrapped. */
    private static final Pattern FRAGMENT = Pattern.compile("[0-9a-f]{16}|:\\d++@\\d|connected(\\s|$)|^[\\s\\d-]++$");

    private static final Pattern ID = Pattern.compile("[0-9a-f]{40}");
    private static final Pattern OTHER_PORT = Pattern.compile(",(tls|tcp)-port=(\\d+)");
    private static final int FIELDS = 8;

    private RedisNodesImporter() {}

    static boolean recognizes(Source source) {
        return source.hasLine(TYPICAL);
    }

    static List<Pool> read(Source source) {
        RedisMasters masters = new RedisMasters(source.place(1, 1));
        List<Boolean> ofNodes = source.lines().stream()
                .map(line -> TYPICAL.matcher(line).matches())
                .toList();
        int first = ofNodes.indexOf(true) + 1;
        int last = ofNodes.lastIndexOf(true) + 1;
        for (int line = 1; line <= source.lines().size(); line++) {
            List<Word> words = source.words(line);
            if (words.isEmpty() || words.get(0).is("vars")) {
                continue;
            }
            boolean outside = first > 0 && (line < first || line > last);
            if (outside && !FRAGMENT.matcher(source.lines().get(line - 1)).find()) {
                masters.pool().skip(line);
            } else {
                take(masters, words);
            }
        }
        return List.of(masters.end(source.place(1, 1)));
    }

    private static void take(RedisMasters masters, List<Word> words) {
        Word id = words.get(0);
        if (!ID.matcher(id.text()).matches()) {
            throw id.isNot("the id of a node", "40 hexadecimal digits");
        }
        if (words.size() < FIELDS) {
            throw id.error("a node must have " + FIELDS + " fields, of which the last is the state of its link (had "
                    + words.size() + ")");
        }
        List<String> flags = List.of(words.get(2).text().split(",", -1));
        if (flags.contains("slave") || flags.contains("replica")) {
            masters.addReplica();
            return;
        }
        String address = words.get(1).text().replaceFirst("@.*|,.*", "");
        if (flags.contains("handshake") || !flags.contains("master")) {
            masters.pool()
                    .note(
                            id.place(),
                            "node " + Wording.quoted(address) + " was left out: it is no member yet ("
                                    + words.get(2).text() + ")");
            return;
        }
        if (flags.contains("fail") || flags.contains("fail?")) {
            masters.pool()
                    .note(
                            id.place(),
                            "node " + Wording.quoted(address)
                                    + " is said to fail; it keeps its slots until a replica takes them");
        }
        BitSet slots = new BitSet();
        for (Word word : words.subList(FIELDS, words.size())) {
            if (word.text().startsWith("[")) {
                masters.pool()
                        .warn(
                                word.place(),
                                "slot " + Wording.quoted(word.text())
                                        + " is on its way: some of its keys are at the other node");
            } else {
                addSlots(slots, word);
            }
        }
        masters.addMaster(id, reachable(masters.pool(), words.get(1), address), slots);
    }

    /**
     * The address for a router; empty if there is none. Port 0 is closed. If nodes.conf names a {@code tcp-port}, the
     * port after the host is that of TLS.
     */
    private static String reachable(Pool pool, Word field, String address) {
        int colon = address.lastIndexOf(':');
        Map<String, String> ports = new HashMap<>();
        OTHER_PORT.matcher(field.text()).results().forEach(port -> ports.put(port.group(1), port.group(2)));
        String first = address.substring(colon + 1);
        String plain = ports.getOrDefault("tcp", first);
        String tls = ports.getOrDefault("tls", ports.containsKey("tcp") ? first : "0");
        if (colon < 1 || (plain.equals("0") && tls.equals("0"))) {
            pool.warn(
                    field.place(),
                    "a master has no " + (colon < 1 ? "host" : "port") + " (was " + Wording.quoted(address)
                            + "): give its node an address before clockwise up");
            return "";
        }
        String host = address.substring(0, colon + 1);
        return plain.equals("0")
                ? "rediss://" + HostAndPort.bracketed(host + tls)
                : HostAndPort.bracketed(host + plain);
    }

    private static void addSlots(BitSet slots, Word word) {
        int dash = word.text().indexOf('-');
        if (dash < 0) {
            RedisMasters.setRange(slots, word, word);
        } else {
            RedisMasters.setRange(slots, word.part(0, dash), word.from(dash + 1));
        }
    }
}
