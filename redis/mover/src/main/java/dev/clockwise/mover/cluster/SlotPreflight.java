package dev.clockwise.mover.cluster;

import dev.clockwise.mover.cluster.Database.SizedKey;
import dev.clockwise.mover.copy.BigKey;
import dev.clockwise.mover.preflight.Finding;
import dev.clockwise.router.cluster.ClusterView;
import dev.clockwise.topology.text.Wording;
import dev.clockwise.wire.reply.InfoReply;
import dev.clockwise.wire.reply.Words;
import dev.clockwise.wire.resp.Value;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * What the servers say before slots move. It changes nothing.
 *
 * @param keys how many keys the slots have
 * @param bytes about so much memory they take
 * @param sawAll whether each key was measured, or else a sample
 * @param bigKeys the largest first
 * @param findings the heaviest first
 */
public record SlotPreflight(long keys, long bytes, boolean sawAll, List<BigKey> bigKeys, List<Finding> findings) {
    private static final int SAMPLE = 20_000;
    private static final int ELEMENT_SAMPLES = 5;

    /** So many slots are read in one pipeline. */
    private static final int SLOTS = 64;

    /** Checks what is left of a goal. */
    public static SlotPreflight of(Cluster cluster, ClusterSnapshot now, SlotGoal goal, boolean allKeys) {
        List<Finding> findings = new ArrayList<>();
        goal.joining(now).forEach(server -> joiner(cluster, now, server).ifPresent(findings::add));
        if (!has(findings, Finding.Level.REFUSED)) {
            findings.addAll(SlotRights.check(cluster, now, goal));
        }
        if (has(findings, Finding.Level.REFUSED)) {
            findings.sort(Comparator.comparing(Finding::level));
            return new SlotPreflight(0, 0, false, List.of(), findings);
        }
        if (!now.open().isEmpty()) {
            findings.add(new Finding(
                    Finding.Level.WARNING,
                    "open-slots",
                    "the open slots " + SlotTransfer.text(now.open()) + " are closed first"));
        }
        List<SlotTransfer> transfers = goal.transfers(now);
        long keys = 0;
        for (SlotTransfer transfer : transfers) {
            keys += Arrays.stream(Database.totalCounts(cluster, transfer.source(), transfer.slots()))
                    .sum();
        }
        boolean all = allKeys || keys <= SAMPLE;
        int eachSlot = all ? Integer.MAX_VALUE : 1 + SAMPLE / SlotTransfer.count(transfers);
        List<BigKey> big = new ArrayList<>();
        Map<String, Long> gains = new TreeMap<>();
        for (SlotTransfer transfer : transfers) {
            List<Integer> slots = transfer.slots();
            List<BigKey> found = new ArrayList<>();
            for (Database database : Database.inUse(cluster, transfer.source())) {
                long bytes = 0;
                for (int from = 0; from < slots.size(); from += SLOTS) {
                    bytes += measure(
                            database, slots.subList(from, Math.min(slots.size(), from + SLOTS)), eachSlot, found);
                }
                gains.merge(transfer.target(), bytes, Long::sum);
                if (bytes > 0) {
                    database.missingAt(transfer.target())
                            .ifPresent(text -> findings.add(new Finding(Finding.Level.REFUSED, "databases", text)));
                }
            }
            big.addAll(found);
            found.stream()
                    .max(Comparator.comparingLong(BigKey::bytes))
                    .flatMap(largest -> keySize(cluster, transfer, largest))
                    .ifPresent(findings::add);
            version(cluster, transfer).ifPresent(findings::add);
        }
        gains.forEach((target, bytes) ->
                room(target, cluster.info(target, "INFO memory"), bytes).ifPresent(findings::add));
        big.sort(Comparator.comparingLong(BigKey::bytes).reversed());
        findings.sort(Comparator.comparing(Finding::level));
        return new SlotPreflight(
                keys, gains.values().stream().mapToLong(Long::longValue).sum(), all, big, findings);
    }

    /** Whether a finding has this level. */
    public boolean has(Finding.Level level) {
        return has(findings, level);
    }

    private static boolean has(List<Finding> findings, Finding.Level level) {
        return findings.stream().anyMatch(finding -> finding.level() == level);
    }

    private static Optional<Finding> joiner(Cluster cluster, ClusterSnapshot now, String server) {
        ClusterView view = now.answerOf(server).orElse(null);
        String why;
        if (view == null) {
            why = now.whySilent(server) + ": start it with cluster-enabled yes, and with the login of the others";
        } else if (view.self().slotCount() > 0 || (view.members().size() > 1 && !now.knowsMembers(view))) {
            why = server + " belongs to another cluster: name an empty server";
        } else if (view.self().isReplica()) {
            return Optional.of(new Finding(
                    Finding.Level.WARNING,
                    "replica",
                    server + " is a replica now: it drops its copy, and its primary has one replica less"));
        } else if (!Database.inUse(cluster, server).isEmpty()) {
            why = server + " holds keys: name an empty server";
        } else {
            return Optional.empty();
        }
        return Optional.of(new Finding(Finding.Level.REFUSED, "joiner", why));
    }

    /** The memory of some slots. Keys that were not read count as the mean of the small ones. Big keys are added to {@code big}. */
    private static long measure(Database database, List<Integer> slots, int eachSlot, List<BigKey> big) {
        long count = Arrays.stream(database.counts(slots)).sum();
        List<Value> keys = database.keys(slots, Math.min(eachSlot, count));
        long bigBytes = 0;
        LongSummaryStatistics small = new LongSummaryStatistics();
        for (SizedKey key : database.measure(keys, ELEMENT_SAMPLES)) {
            if (key.bytes() > BigKey.BYTES) {
                big.add(new BigKey(Words.word(key.name()), database.type(key.name()), 0, key.bytes(), true));
                bigBytes += key.bytes();
            } else {
                small.accept(key.bytes());
            }
        }
        return bigBytes + small.getSum() + (long) (small.getAverage() * Math.max(0, count - keys.size()));
    }

    /** Never a refusal, because a serialized key is often much smaller than its memory. The mover tests the key itself. */
    private static Optional<Finding> keySize(Cluster cluster, SlotTransfer transfer, BigKey key) {
        KeySizeLimit limit = KeySizeLimit.of(cluster, transfer.target());
        if (key.bytes() <= limit.bytes()) {
            return Optional.empty();
        }
        boolean atomic = AtomicMigration.isSupported(cluster, transfer.source(), transfer.target());
        boolean likely = !atomic && (limit.known() || key.bytes() > KeySizeLimit.DEFAULT_BYTES);
        return Optional.of(new Finding(
                likely ? Finding.Level.RISK : Finding.Level.WARNING,
                "key-size",
                (atomic ? "if the move falls back to MIGRATE, " : "") + limit.describe(key.name(), key.bytes())));
    }

    /** Compares a gain with the target's {@code INFO memory}. Redis imports past its limit, and then evicts. */
    static Optional<Finding> room(String target, InfoReply memory, long bytes) {
        long limit = memory.number("maxmemory");
        long free = Math.max(0, limit - memory.number("used_memory"));
        // MEMORY USAGE leaves out the server's own tables.
        return limit == 0 || bytes + bytes / 4 <= free
                ? Optional.empty()
                : Optional.of(new Finding(
                        Finding.Level.RISK,
                        "memory",
                        target + " gains about " + Wording.bytes(bytes) + " and needs a quarter more, but has "
                                + Wording.bytes(free)
                                + " free, so it would evict or refuse keys: raise its maxmemory, or lower its weight"));
    }

    private static Optional<Finding> version(Cluster cluster, SlotTransfer transfer) {
        String from = version(cluster, transfer.source());
        String to = version(cluster, transfer.target());
        int[] source = numbers(from);
        // Valkey reads what Redis 7.2 writes. Later versions of the two have formats of their own.
        boolean readable = from.startsWith("Valkey") == to.startsWith("Valkey")
                ? Arrays.compare(source, numbers(to)) <= 0
                : to.startsWith("Valkey") && Arrays.compare(source, new int[] {7, 2}) <= 0;
        return readable
                ? Optional.empty()
                : Optional.of(new Finding(
                        Finding.Level.RISK,
                        "version",
                        transfer.target() + " runs " + to + ", and may not read the keys of " + transfer.source()
                                + " with " + from + ": give it that version"));
    }

    private static String version(Cluster cluster, String server) {
        return cluster.info(server, "INFO server").product();
    }

    private static int[] numbers(String version) {
        return Pattern.compile("\\d{1,4}")
                .matcher(version)
                .results()
                .limit(2)
                .mapToInt(number -> Integer.parseInt(number.group()))
                .toArray();
    }
}
