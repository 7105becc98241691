package dev.clockwise.server.hot;

import dev.clockwise.Node;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.hot.KeySamples;
import dev.clockwise.router.hot.NearCache;
import dev.clockwise.router.hot.Sampler;
import dev.clockwise.router.redis.RedisRouter;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The busiest keys of the last ten seconds. A key becomes hot with 1,000 commands a second, or with 100 and a tenth of the
 * router's load. It cools when it has been below half of that for five seconds. Thread-safe.
 */
public final class HotKeys implements KeySamples {

    /** So long a sample counts. */
    public static final Duration WINDOW = Duration.ofSeconds(10);

    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long REVIEW_NANOS = SECOND / 4;
    private static final long COOLING_NANOS = 5 * SECOND;
    private static final double HOT_RATE = 1000;
    private static final double LEAST_RATE = 100;
    private static final double HOT_PART = 0.1;

    /** Fewer samples may be chance. */
    private static final int LEAST_SAMPLES = 8;

    private static final int MOST_HOT = NearCache.MOST_KEYS;

    /** When a key became hot, and when it was last seen warm, in nanoseconds; and its rate then. */
    private record Heat(long since, long warmAt, double rate) {}

    /** The commands of one key since some time. */
    private static final class Count {

        long all;
        long cacheable;
        long writes;
        String node = "";
        long from;
    }

    private final LongSupplier clock;

    /** The oldest is first. A second without samples is left out. */
    private final Deque<Second> seconds = new ArrayDeque<>();

    private final Map<SampledKey, Heat> hot = new HashMap<>();

    /** {@code clock} gives nanoseconds. */
    public HotKeys(LongSupplier clock) {
        this.clock = clock;
    }

    /** Reviews the keys four times a second, until the router is closed. Its near cache gets those that it can help. */
    public void follow(RedisRouter router) {
        reviewPeriodically(router.fleet().controlLoop(), router.nearCache(), new HashSet<>());
    }

    private void reviewPeriodically(FleetLoop loop, @Nullable NearCache cache, Set<SampledKey> cached) {
        loop.after(REVIEW_NANOS, () -> {
            if (loop.isClosed()) {
                return;
            }
            reviewPeriodically(loop, cache, cached);
            Set<SampledKey> cacheable = review(cached);
            if (cache != null && !cacheable.equals(cached)) {
                cache.keep(cacheable.stream().map(SampledKey::start).toList());
            }
            cached.retainAll(cacheable);
            cached.addAll(cacheable);
        });
    }

    @Override
    public void add(byte[] key, Access access, Node node, int commands) {
        Second.Use use = new Second.Use(new SampledKey(key), access, node.id());
        synchronized (this) {
            long now = clock.getAsLong();
            Second last = seconds.peekLast();
            if (last == null || now - last.start >= SECOND) {
                if (last != null) {
                    last.close();
                }
                forget(now);
                last = new Second(now);
                seconds.add(last);
            }
            last.add(use, commands);
        }
    }

    private void forget(long now) {
        seconds.removeIf(second -> now - second.start > WINDOW.toNanos() + SECOND);
    }

    /** Decides which keys are hot now. Returns those that a near cache should keep, where {@code cached} are kept already. */
    synchronized Set<SampledKey> review(Set<SampledKey> cached) {
        long now = clock.getAsLong();
        forget(now);
        if (seconds.isEmpty() && hot.isEmpty()) {
            return Set.of();
        }
        // The last moments show a new key soon. The whole window shows one with few samples.
        for (long span : List.of(2 * SECOND, WINDOW.toNanos() + SECOND)) {
            List<Second> recent = seconds.stream()
                    .filter(second -> now - second.start <= span)
                    .toList();
            double total = recent.stream()
                    .flatMap(second -> second.commandsByNode().values().stream())
                    .mapToLong(Long::longValue)
                    .sum();
            counts(recent).forEach((key, count) -> {
                double rate = rate(count.all, recent.get(0).start, now);
                double heat = Math.max(rate / HOT_RATE, Math.min(rate / LEAST_RATE, count.all / total / HOT_PART));
                Heat before = hot.get(key);
                boolean isNew = heat >= 1 && count.all >= LEAST_SAMPLES * Sampler.GAP;
                if (before == null
                        ? isNew && isRecent(key, now) && makeRoom(rate)
                        : heat >= 0.5 && span == 2 * SECOND) {
                    hot.put(key, new Heat(before == null ? now : before.since(), now, rate));
                }
            });
        }
        hot.values().removeIf(heat -> now - heat.warmAt() > COOLING_NANOS);
        return hot.isEmpty()
                ? Set.of()
                : busiest(Integer.MAX_VALUE).stream()
                        .filter(load -> load.remedy() == KeyLoad.Remedy.NEAR_CACHE
                                || (cached.contains(load.key())
                                        && load.hotFor() != null
                                        && load.writes() <= load.cacheable() / 4))
                        .map(KeyLoad::key)
                        .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** The coolest key gives way to one that has twice its rate. */
    private boolean makeRoom(double rate) {
        if (hot.size() == MOST_HOT) {
            hot.entrySet().stream()
                    .min(Comparator.comparingDouble(each -> each.getValue().rate()))
                    .filter(coolest -> 2 * coolest.getValue().rate() <= rate)
                    .map(Map.Entry::getKey)
                    .ifPresent(hot::remove);
        }
        return hot.size() < MOST_HOT;
    }

    private boolean isRecent(SampledKey key, long now) {
        return seconds.stream()
                .filter(second -> now - second.start <= 2 * SECOND)
                .anyMatch(second -> second.frequent().keySet().stream()
                        .anyMatch(use -> use.key().equals(key)));
    }

    private static Map<SampledKey, Count> counts(Collection<Second> some) {
        Map<SampledKey, Count> counts = new HashMap<>();
        for (Second second : some) {
            second.frequent().forEach((use, commands) -> {
                Count count = counts.computeIfAbsent(use.key(), none -> {
                    Count first = new Count();
                    first.from = second.start;
                    return first;
                });
                count.all += commands;
                count.cacheable += use.access() == Access.CACHEABLE ? commands : 0;
                count.writes += use.access() == Access.WRITE ? commands : 0;
                count.node = use.node();
            });
        }
        return counts;
    }

    private static double rate(long commands, long from, long now) {
        return (double) commands * SECOND / Math.max(SECOND, now - from);
    }

    /** The busiest keys, the busiest first. The rates of a hot key count from its first sample in the window. */
    public synchronized List<KeyLoad> busiest(int most) {
        long now = clock.getAsLong();
        forget(now);
        List<KeyLoad> loads = new ArrayList<>();
        counts(seconds).forEach((key, count) -> {
            Heat heat = hot.get(key);
            if (heat == null && count.all < 3 * Sampler.GAP) {
                return;
            }
            long from = heat == null ? seconds.getFirst().start : count.from;
            long atNode = seconds.stream()
                    .filter(second -> second.start - from >= 0)
                    .mapToLong(second -> second.commandsByNode().getOrDefault(count.node, 0L))
                    .sum();
            loads.add(new KeyLoad(
                    key,
                    count.node,
                    rate(count.cacheable, from, now),
                    rate(count.all - count.writes, from, now),
                    rate(count.writes, from, now),
                    Math.min(1, (double) count.all / Math.max(1, atNode)),
                    heat == null ? null : Duration.ofNanos(now - heat.since())));
        });
        loads.sort(Comparator.comparingDouble(KeyLoad::commands).reversed());
        return List.copyOf(loads.subList(0, Math.min(most, loads.size())));
    }

    /** The commands a second for the keys of each node, by its id. Those that the near cache answers count too. */
    public synchronized Map<String, Double> nodeRates() {
        long now = clock.getAsLong();
        forget(now);
        Map<String, Double> rates = new TreeMap<>();
        for (Second second : seconds) {
            second.commandsByNode()
                    .forEach((node, commands) ->
                            rates.merge(node, rate(commands, seconds.getFirst().start, now), Double::sum));
        }
        return rates;
    }
}
