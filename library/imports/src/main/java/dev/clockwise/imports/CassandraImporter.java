package dev.clockwise.imports;

import dev.clockwise.Node;
import dev.clockwise.Position;
import dev.clockwise.topology.document.Place;
import dev.clockwise.topology.text.Wording;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** What {@code nodetool ring} of Apache Cassandra prints: a pool for each data centre. */
final class CassandraImporter {

    private static final Pattern DATACENTER = Pattern.compile("\\s*+Datacenter:\\s.*");
    private static final Pattern HEAD = Pattern.compile("\\s*+Address[ \\t].*Token[ \\t]*");
    private static final Pattern PROSE = Pattern.compile("\\s*+(Warning:|Note:|To view status).*");
    private static final Pattern TOKEN = Pattern.compile("-?[0-9]{1,39}");

    /** Half the space of Murmur3Partitioner, whose tokens go from -2^63 to 2^63 - 1. */
    private static final BigInteger HALF = BigInteger.ONE.shiftLeft(63);

    private static final BigInteger MOST = BigInteger.ONE.shiftLeft(127);

    /** A node of a ring, as its rows report it. */
    private record Member(Word address, String rack, Map<BigInteger, Word> tokens) {}

    private CassandraImporter() {}

    static boolean recognizes(Source source) {
        return source.hasLine(DATACENTER) && source.hasLine(HEAD);
    }

    static List<Pool> read(Source source) {
        Map<Pool, Map<String, Member>> centres = new LinkedHashMap<>();
        @Nullable Pool pool = null;
        boolean rows = false;
        // The last token stands alone above the rows. It stays in this map until its row is seen.
        Map<Pool, Word> lastTokens = new HashMap<>();
        for (int line = 1; line <= source.lines().size(); line++) {
            List<Word> words = source.words(line);
            String first = words.isEmpty() ? "" : words.get(0).text();
            if (first.equals("Datacenter:") && words.size() > 1) {
                pool = new Pool(rest(words, 1), words.get(0).place());
                centres.put(pool, new LinkedHashMap<>());
                rows = false;
            } else if (first.equals("Address")) {
                rows = true;
            } else if (rows
                    && pool != null
                    && !words.isEmpty()
                    && !PROSE.matcher(source.lines().get(line - 1)).matches()) {
                Map<String, Member> members = centres.getOrDefault(pool, Map.of());
                if (members.isEmpty() && words.size() == 1) {
                    lastTokens.put(pool, words.get(0));
                } else if (!members.isEmpty() && !lastTokens.containsKey(pool) && isNoRow(words)) {
                    pool.skip(line);
                } else {
                    addRow(pool, members, words);
                    lastTokens.computeIfPresent(
                            pool,
                            (unused, last) ->
                                    last.is(words.get(words.size() - 1).text()) ? null : last);
                }
            }
        }
        if (centres.isEmpty()) {
            throw source.place(1, 1).error("what nodetool ring prints must have a line Datacenter: (had none)");
        }
        lastTokens.forEach((cut, token) -> cut.warn(
                token.place(),
                "no row has the last token, " + Wording.brief(token.text())
                        + ": the output is cut short, so import all of it"));
        end(centres);
        return List.copyOf(centres.keySet());
    }

    /** A damaged row still has a status or a digit. */
    private static boolean isNoRow(List<Word> words) {
        return indexOfStatus(words) < 0 && rest(words, 0).chars().noneMatch(Character::isDigit);
    }

    private static String rest(List<Word> words, int from) {
        return String.join(" ", words.stream().skip(from).map(Word::text).toList());
    }

    /** A row: address, rack, status, state, load, what it owns, and a token last. */
    private static void addRow(Pool pool, Map<String, Member> members, List<Word> words) {
        Word address = words.get(0);
        int status = indexOfStatus(words);
        if (status < 0 || words.size() < status + 3) {
            throw address.error("a row must have an address, a rack, Up or Down, a state and a token last (was "
                    + Wording.quoted(rest(words, 0)) + ")");
        }
        Word word = words.get(words.size() - 1);
        if (!TOKEN.matcher(word.text()).matches()) {
            throw word.isNot("a token", "an integer, as those of Murmur3Partitioner and RandomPartitioner are");
        }
        Word state = words.get(status + 1);
        String rack = rest(words.subList(0, status), 1);
        Member member =
                members.computeIfAbsent(address.text(), unused -> new Member(address, rack, new LinkedHashMap<>()));
        if (member.tokens.isEmpty()) {
            report(pool, address, words.get(status), state);
        }
        BigInteger token = new BigInteger(word.text());
        if (!state.is("Joining") && member.tokens.put(token, word) != null) {
            throw word.error("tokens of a node must be distinct (" + token + " was given twice)");
        }
    }

    private static int indexOfStatus(List<Word> words) {
        for (int i = 2; i < words.size(); i++) {
            if (words.get(i).is("Up") || words.get(i).is("Down")) {
                return i;
            }
        }
        return -1;
    }

    private static void report(Pool pool, Word address, Word status, Word state) {
        String node = "node " + Wording.quoted(address.text());
        if (status.is("Down")) {
            pool.note(status.place(), node + " is down; it owns its ranges all the same");
        }
        switch (state.text()) {
            case "Normal" -> {}
            case "Joining" -> pool.warn(state.place(), node + " was left out: it is joining and owns nothing yet");
            default ->
                pool.warn(
                        state.place(),
                        node + " is " + Wording.brief(state.text())
                                + ": writes go to the owners before and after that");
        }
    }

    /** Places the nodes of each data centre; the tokens of all identify the partitioner. */
    private static void end(Map<Pool, Map<String, Member>> centres) {
        centres.values().forEach(members -> members.values().removeIf(member -> member.tokens.isEmpty()));
        boolean negative = anyToken(centres, token -> token.signum() < 0);
        boolean large = anyToken(centres, token -> token.compareTo(HALF) >= 0);
        requireOwn(centres);
        centres.forEach((pool, members) -> {
            if (members.isEmpty()) {
                pool.refuse(pool.place(), "it has no tokens");
                return;
            }
            Place first = members.values().iterator().next().address.place();
            pool.dialect(large ? "cassandra-random" : "cassandra-murmur3");
            if (!large && !negative) {
                pool.warn(
                        first,
                        "the tokens could be those of either partitioner: they are taken to be those of"
                                + " Murmur3Partitioner");
            }
            if (isBunched(members.values(), large ? MOST : HALF.shiftLeft(1))) {
                pool.warn(
                        first,
                        "all tokens lie within a quarter of the ring: if their last digits were cut off, import the whole lines");
            }
            List<String> racks =
                    members.values().stream().map(Member::rack).distinct().toList();
            members.values().forEach(member -> addNode(pool, member, !large, racks.size() > 1));
            if (racks.size() > 1 && racks.size() < members.size()) {
                pool.warn(
                        first,
                        "the racks "
                                + Wording.list(
                                        racks.stream().map(Wording::brief).toList(), 8)
                                + " became zones, but the output does not report the strategy: up to "
                                + (racks.size() + 1)
                                + " copies lie where NetworkTopologyStrategy puts them; for SimpleStrategy, remove the zones");
            }
            reportOthers(pool, centres);
        });
    }

    /** Sixteen random tokens are so close together less than once in fifty million rings. */
    private static boolean isBunched(Collection<Member> members, BigInteger space) {
        List<BigInteger> tokens = members.stream()
                .flatMap(member -> member.tokens.keySet().stream())
                .toList();
        return tokens.size() >= 16
                && Collections.max(tokens).subtract(Collections.min(tokens)).compareTo(space.shiftRight(2)) < 0;
    }

    private static boolean anyToken(Map<Pool, Map<String, Member>> centres, Predicate<BigInteger> wanted) {
        return centres.values().stream()
                .flatMap(members -> members.values().stream())
                .flatMap(member -> member.tokens.keySet().stream())
                .anyMatch(wanted);
    }

    /** Refuses a token of two nodes, which Cassandra never gives, whatever their data centres. */
    private static void requireOwn(Map<Pool, Map<String, Member>> centres) {
        Map<BigInteger, Word> owners = new HashMap<>();
        centres.values()
                .forEach(members -> members.values()
                        .forEach(member -> member.tokens.forEach((token, word) -> {
                            Word other = owners.putIfAbsent(token, member.address);
                            if (other != null) {
                                throw word.error("token " + token + " must belong to one node (is that of "
                                        + Wording.quoted(other.text()) + " in line "
                                        + other.place().line() + " and of " + Wording.quoted(member.address.text())
                                        + ")");
                            }
                        })));
    }

    private static void reportOthers(Pool pool, Map<Pool, Map<String, Member>> centres) {
        List<String> others = centres.keySet().stream()
                .filter(other ->
                        other != pool && !centres.getOrDefault(other, Map.of()).isEmpty())
                .map(Pool::name)
                .toList();
        if (!others.isEmpty()) {
            pool.warn(
                    pool.place(),
                    "the tokens of other data centres were left out (" + Wording.list(others, 8)
                            + "): owners are those of NetworkTopologyStrategy in this one; SimpleStrategy goes round the"
                            + " tokens of all");
        }
    }

    private static void addNode(Pool pool, Member member, boolean signed, boolean zoned) {
        List<Position> points = new ArrayList<>();
        member.tokens.forEach((token, word) -> {
            BigInteger point = signed ? token.add(HALF) : token;
            boolean inside = signed
                    ? point.signum() >= 0 && point.bitLength() <= 64
                    : point.signum() >= 0 && point.compareTo(MOST) < 0;
            if (!inside) {
                throw word.isNot(
                        "a token", signed ? "an integer from -2^63 to 2^63 - 1" : "an integer from 0 to 2^127 - 1");
            }
            points.add(Position.parse(point.toString()));
        });
        Word address = member.address;
        pool.node(
                address.place(),
                address.place()
                        .check(() -> Node.of(address.text()).withPoints(points).withZone(zoned ? member.rack : null)));
    }
}
