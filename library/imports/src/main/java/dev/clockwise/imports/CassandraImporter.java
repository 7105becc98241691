package dev.clockwise.imports;

import dev.clockwise.Node;
import dev.clockwise.Position;
import dev.clockwise.topology.document.Place;
import dev.clockwise.topology.text.Formatting;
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

/** Imports the output of Apache Cassandra's {@code nodetool ring}, with one pool per data center. */
final class CassandraImporter {

    private static final Pattern DATACENTER = Pattern.compile("\\s*+Datacenter:\\s.*");
    private static final Pattern HEADER = Pattern.compile("\\s*+Address[ \\t].*Token[ \\t]*");
    private static final Pattern NOTICE = Pattern.compile("\\s*+(Warning:|Note:|To view status).*");
    private static final Pattern TOKEN = Pattern.compile("-?[0-9]{1,39}");

    /** Converts Murmur3Partitioner tokens, which range from -2^63 to 2^63 - 1, to unsigned positions. */
    private static final BigInteger MURMUR3_OFFSET = BigInteger.ONE.shiftLeft(63);

    private static final BigInteger RANDOM_PARTITIONER_SPACE = BigInteger.ONE.shiftLeft(127);

    /** A Cassandra node, assembled from its rows. */
    private record Member(Word address, String rack, Map<BigInteger, Word> tokens) {}

    private CassandraImporter() {}

    static boolean recognizes(ConfigText source) {
        return source.hasLine(DATACENTER) && source.hasLine(HEADER);
    }

    static List<Pool> read(ConfigText source) {
        Map<Pool, Map<String, Member>> datacenters = new LinkedHashMap<>();
        @Nullable Pool pool = null;
        boolean inRows = false;
        // nodetool prints the highest token on its own line above the rows. If its row never appears, the output is
        // truncated.
        Map<Pool, Word> lastTokens = new HashMap<>();
        for (int line = 1; line <= source.lines().size(); line++) {
            List<Word> words = source.words(line);
            String first = words.isEmpty() ? "" : words.get(0).text();
            if (first.equals("Datacenter:") && words.size() > 1) {
                pool = new Pool(joinFrom(words, 1), words.get(0).place());
                datacenters.put(pool, new LinkedHashMap<>());
                inRows = false;
            } else if (first.equals("Address")) {
                inRows = true;
            } else if (inRows
                    && pool != null
                    && !words.isEmpty()
                    && !NOTICE.matcher(source.lines().get(line - 1)).matches()) {
                Map<String, Member> members = datacenters.getOrDefault(pool, Map.of());
                if (members.isEmpty() && words.size() == 1) {
                    lastTokens.put(pool, words.get(0));
                } else if (!members.isEmpty() && !lastTokens.containsKey(pool) && isUnrelatedLine(words)) {
                    pool.skipLine(line);
                } else {
                    addRow(pool, members, words);
                    lastTokens.computeIfPresent(
                            pool,
                            (unused, last) ->
                                    last.is(words.get(words.size() - 1).text()) ? null : last);
                }
            }
        }
        if (datacenters.isEmpty()) {
            throw source.place(1, 1).error("the output of nodetool ring must have a Datacenter: line (had none)");
        }
        lastTokens.forEach((truncated, token) -> truncated.warn(
                token.place(),
                "no row has the last token, " + Formatting.abbreviate(token.text())
                        + ": the output is truncated, so import all of it"));
        finishPools(datacenters);
        return List.copyOf(datacenters.keySet());
    }

    /** Returns whether a line is clearly not a row. Even a damaged row contains a status or a digit. */
    private static boolean isUnrelatedLine(List<Word> words) {
        return indexOfStatus(words) < 0 && joinFrom(words, 0).chars().noneMatch(Character::isDigit);
    }

    private static String joinFrom(List<Word> words, int from) {
        return String.join(" ", words.stream().skip(from).map(Word::text).toList());
    }

    /** Parses a row: address, rack, status, state, load, ownership and token. */
    private static void addRow(Pool pool, Map<String, Member> members, List<Word> words) {
        Word address = words.get(0);
        int status = indexOfStatus(words);
        if (status < 0 || words.size() < status + 3) {
            throw address.error("a row must have an address, a rack, Up or Down, a state and a token last (was "
                    + Formatting.quoted(joinFrom(words, 0)) + ")");
        }
        Word word = words.get(words.size() - 1);
        if (!TOKEN.matcher(word.text()).matches()) {
            throw word.mismatch("a token", "an integer, as used by Murmur3Partitioner and RandomPartitioner");
        }
        Word state = words.get(status + 1);
        String rack = joinFrom(words.subList(0, status), 1);
        Member member =
                members.computeIfAbsent(address.text(), unused -> new Member(address, rack, new LinkedHashMap<>()));
        if (member.tokens.isEmpty()) {
            reportStatus(pool, address, words.get(status), state);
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

    private static void reportStatus(Pool pool, Word address, Word status, Word state) {
        String node = "node " + Formatting.quoted(address.text());
        if (status.is("Down")) {
            pool.note(status.place(), node + " is down, but still owns its ranges");
        }
        switch (state.text()) {
            case "Normal" -> {}
            case "Joining" -> pool.warn(state.place(), node + " was left out: it is joining and owns nothing yet");
            default ->
                pool.warn(
                        state.place(),
                        node + " is " + Formatting.abbreviate(state.text())
                                + ": meanwhile, Cassandra sends writes to both the old and the new owners");
        }
    }

    /** Infers the partitioner from all tokens and adds each data center's nodes to its pool. */
    private static void finishPools(Map<Pool, Map<String, Member>> datacenters) {
        datacenters.values().forEach(members -> members.values().removeIf(member -> member.tokens.isEmpty()));
        boolean hasNegativeToken = anyToken(datacenters, token -> token.signum() < 0);
        boolean hasLargeToken = anyToken(datacenters, token -> token.compareTo(MURMUR3_OFFSET) >= 0);
        requireUniqueTokens(datacenters);
        datacenters.forEach((pool, members) -> {
            if (members.isEmpty()) {
                pool.markUnsupported(pool.place(), "it has no tokens");
                return;
            }
            Place first = members.values().iterator().next().address.place();
            pool.setDialect(hasLargeToken ? "cassandra-random" : "cassandra-murmur3");
            if (!hasLargeToken && !hasNegativeToken) {
                pool.warn(first, "the tokens fit either partitioner: assuming Murmur3Partitioner");
            }
            if (areTokensClustered(
                    members.values(), hasLargeToken ? RANDOM_PARTITIONER_SPACE : MURMUR3_OFFSET.shiftLeft(1))) {
                pool.warn(
                        first,
                        "all tokens are within a quarter of the ring: if their last digits were cut off,"
                                + " import the complete lines");
            }
            List<String> racks =
                    members.values().stream().map(Member::rack).distinct().toList();
            members.values().forEach(member -> addNode(pool, member, !hasLargeToken, racks.size() > 1));
            if (racks.size() > 1 && racks.size() < members.size()) {
                pool.warn(
                        first,
                        "the racks "
                                + Formatting.list(
                                        racks.stream()
                                                .map(Formatting::abbreviate)
                                                .toList(),
                                        8)
                                + " became zones, but the output does not show the replication strategy: up to "
                                + (racks.size() + 1)
                                + " copies are placed as by NetworkTopologyStrategy; for SimpleStrategy, remove the zones");
            }
            warnOfOtherDatacenters(pool, datacenters);
        });
    }

    /**
     * Returns whether all tokens are within a quarter of the ring. For 16 random tokens the probability is below 1 in
     * 50 million.
     */
    private static boolean areTokensClustered(Collection<Member> members, BigInteger space) {
        List<BigInteger> tokens = members.stream()
                .flatMap(member -> member.tokens.keySet().stream())
                .toList();
        return tokens.size() >= 16
                && Collections.max(tokens).subtract(Collections.min(tokens)).compareTo(space.shiftRight(2)) < 0;
    }

    private static boolean anyToken(Map<Pool, Map<String, Member>> datacenters, Predicate<BigInteger> predicate) {
        return datacenters.values().stream()
                .flatMap(members -> members.values().stream())
                .flatMap(member -> member.tokens.keySet().stream())
                .anyMatch(predicate);
    }

    /** Rejects a token that belongs to two nodes. Cassandra never allows that, even across data centers. */
    private static void requireUniqueTokens(Map<Pool, Map<String, Member>> datacenters) {
        Map<BigInteger, Word> owners = new HashMap<>();
        datacenters
                .values()
                .forEach(members -> members.values()
                        .forEach(member -> member.tokens.forEach((token, word) -> {
                            Word other = owners.putIfAbsent(token, member.address);
                            if (other != null) {
                                throw word.error("token " + token + " must belong to one node (belongs to "
                                        + Formatting.quoted(other.text()) + " in line "
                                        + other.place().line() + " and to " + Formatting.quoted(member.address.text())
                                        + ")");
                            }
                        })));
    }

    private static void warnOfOtherDatacenters(Pool pool, Map<Pool, Map<String, Member>> datacenters) {
        List<String> others = datacenters.keySet().stream()
                .filter(other -> other != pool
                        && !datacenters.getOrDefault(other, Map.of()).isEmpty())
                .map(Pool::name)
                .toList();
        if (!others.isEmpty()) {
            pool.warn(
                    pool.place(),
                    "the tokens of other data centers were left out (" + Formatting.list(others, 8)
                            + "): owners match NetworkTopologyStrategy in this data center, whereas SimpleStrategy"
                            + " uses the tokens of all");
        }
    }

    private static void addNode(Pool pool, Member member, boolean signed, boolean zoned) {
        List<Position> points = new ArrayList<>();
        member.tokens.forEach((token, word) -> {
            BigInteger point = signed ? token.add(MURMUR3_OFFSET) : token;
            boolean inRange = signed
                    ? point.signum() >= 0 && point.bitLength() <= 64
                    : point.signum() >= 0 && point.compareTo(RANDOM_PARTITIONER_SPACE) < 0;
            if (!inRange) {
                throw word.mismatch(
                        "a token", signed ? "an integer from -2^63 to 2^63 - 1" : "an integer from 0 to 2^127 - 1");
            }
            points.add(Position.parse(point.toString()));
        });
        Word address = member.address;
        pool.addNode(
                address.place(),
                address.place()
                        .check(() -> Node.of(address.text()).withPoints(points).withZone(zoned ? member.rack : null)));
    }
}
