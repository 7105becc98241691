package dev.clockwise.router.node;

import io.netty.channel.EventLoop;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the primary that some Sentinels watch, for all connections of a process to it. It listens to every Sentinel, acts
 * on the first that reports a switch, and asks them all each second. Of their answers the highest epoch counts.
 *
 * <p>It works in one event loop. {@link #join}, {@link #leave} and {@link #primary} are thread-safe.
 */
final class SentinelGroup {

    /** The event of a Sentinel that refuses the subscription. */
    static final String DEAF = "deaf";

    private static final Logger LOG = LoggerFactory.getLogger(SentinelGroup.class);
    private static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long SOON_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long STRAGGLER_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long HOLD_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** If most Sentinels name another server with an old epoch for so many rounds, they were set up anew. */
    private static final int RESET_ROUNDS = 5;

    /** A connection to the primary. It is called in its own event loop. */
    interface Follower {
        /** Calls must wait, or may go on. */
        void hold(boolean held);

        /** Another server is the primary now. A hold has ended. */
        void switched();
    }

    /** Where the primary listens. */
    record Server(String host, int port) {
        @Override
        public String toString() {
            return host + ":" + port;
        }
    }

    private final SentinelAddress address;
    private final EventLoop loop;
    private final List<SentinelLink> links;
    private final Map<Follower, EventLoop> followers = new LinkedHashMap<>();

    /** The Sentinels whose last question has failed. */
    private final Set<SentinelLink> unheard = new HashSet<>();

    private volatile @Nullable Server primary;
    private boolean polling;
    private boolean held;
    private long holds;
    private long epoch = -1;
    private long askedAt;
    private int dissents;
    private int mostSentinels;
    private boolean warned;

    /** The first round of questions. It ends with the primary, or fails with the reason. */
    private @Nullable CompletableFuture<Server> search;

    /** The dialer's handshakes have no last step. */
    SentinelGroup(SentinelAddress address, Dialer dialer) {
        this.address = address;
        this.loop = dialer.loop();
        this.links = address.sentinels().stream()
                .map(sentinel -> new SentinelLink(sentinel, address.name(), dialer, this::heard))
                .toList();
        this.mostSentinels = links.size();
    }

    /** A connection follows from now on. Returns whether its calls must wait. */
    synchronized boolean join(Follower follower, EventLoop its) {
        followers.put(follower, its);
        if (!polling) {
            polling = true;
            pollLater();
        }
        return held;
    }

    synchronized void leave(Follower follower) {
        followers.remove(follower);
    }

    private synchronized void tell(Consumer<Follower> news) {
        followers.forEach((follower, its) -> {
            try {
                its.execute(() -> news.accept(follower));
            } catch (RejectedExecutionException afterClose) {
                // Its connections are gone.
            }
        });
    }

    /** The primary for a new connection. That may be needed because the old one has failed, so the Sentinels are asked too. */
    CompletableFuture<Server> primary() {
        Server known = primary;
        if (known == null) {
            return CompletableFuture.completedFuture(this).thenComposeAsync(SentinelGroup::find, loop);
        }
        loop.execute(() -> {
            if (loop.ticker().nanoTime() - askedAt >= SOON_NANOS) {
                askAll();
            }
        });
        return CompletableFuture.completedFuture(known);
    }

    /** The first answer may be stale, so the others get a moment. */
    private CompletableFuture<Server> find() {
        Server known = primary;
        if (known != null) {
            return CompletableFuture.completedFuture(known);
        }
        if (search != null && !search.isDone()) {
            return search;
        }
        CompletableFuture<Server> found = new CompletableFuture<>();
        search = found;
        List<CompletableFuture<SentinelLink.Answer>> answers =
                links.stream().map(SentinelLink::ask).toList();
        Runnable decide = () -> {
            answers.stream()
                    .filter(answer -> answer.isDone() && !answer.isCompletedExceptionally())
                    .map(CompletableFuture::join)
                    .max(Comparator.comparingLong(SentinelLink.Answer::epoch))
                    .ifPresent(this::consider);
            Server best = primary;
            if (best != null) {
                found.complete(best);
            } else {
                found.completeExceptionally(
                        new IllegalStateException("no Sentinel names its primary; " + whyNot(answers)));
            }
        };
        for (CompletableFuture<SentinelLink.Answer> answer : answers) {
            CompletableFuture<?> unused = answer.thenRun(() -> after(STRAGGLER_NANOS, decide));
        }
        CompletableFuture<?> unused = CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .whenComplete((done, problem) -> decide.run());
        return found;
    }

    /** A refusal says more than a Sentinel that is down. */
    private String whyNot(List<CompletableFuture<SentinelLink.Answer>> failed) {
        List<Throwable> problems = failed.stream()
                .map(answer -> answer.handle((none, problem) -> problem).join())
                .toList();
        int telling = IntStream.range(0, links.size())
                .filter(i -> SentinelLink.isRefusal(problems.get(i)))
                .findFirst()
                .orElse(0);
        return links.get(telling).why(problems.get(telling));
    }

    private void after(long nanos, Runnable task) {
        Future<?> unused = loop.schedule(task, nanos, TimeUnit.NANOSECONDS);
    }

    private void pollLater() {
        after(ROUND_NANOS, () -> {
            if (!stopIfUnused()) {
                pollLater();
                if (primary != null) {
                    countDissent(askAll());
                }
            }
        });
    }

    private synchronized boolean stopIfUnused() {
        if (followers.isEmpty()) {
            polling = false;
            primary = null;
            epoch = -1;
            links.forEach(SentinelLink::close);
        }
        return !polling;
    }

    private List<CompletableFuture<SentinelLink.Answer>> askAll() {
        askedAt = loop.ticker().nanoTime();
        List<CompletableFuture<SentinelLink.Answer>> answers =
                links.stream().map(SentinelLink::ask).toList();
        for (int i = 0; i < links.size(); i++) {
            SentinelLink link = links.get(i);
            CompletableFuture<?> unused = answers.get(i).whenComplete((answer, problem) -> {
                if (problem == null) {
                    answered(link);
                    consider(answer);
                } else if (primary != null && unheard.add(link)) {
                    LOG.warn(
                            "a Sentinel of {} cannot be asked, so a failover can lose writes: {}",
                            address.name(),
                            link.why(problem));
                }
            });
        }
        return answers;
    }

    private void answered(SentinelLink link) {
        if (unheard.remove(link) && unheard.isEmpty()) {
            LOG.info("all Sentinels of {} answer again", address.name());
        }
        if (link.sentinels() > mostSentinels) {
            mostSentinels = link.sentinels();
            LOG.warn(
                    "{} Sentinels watch {}, but its address names {}: a failover that another leads can lose writes; name them all",
                    mostSentinels,
                    address.name(),
                    links.size());
        }
    }

    private void consider(SentinelLink.Answer answer) {
        if (answer.epoch() > epoch) {
            epoch = answer.epoch();
            adopt(answer.server());
        }
    }

    private void countDissent(List<CompletableFuture<SentinelLink.Answer>> answers) {
        CompletableFuture<?> unused = CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .whenComplete((done, problem) -> {
                    List<SentinelLink.Answer> named = answers.stream()
                            .filter(answer -> !answer.isCompletedExceptionally())
                            .map(CompletableFuture::join)
                            .toList();
                    boolean agreed =
                            named.size() > links.size() / 2 && Set.copyOf(named).size() == 1;
                    boolean dissent = agreed
                            && (named.get(0).epoch() < epoch
                                    || !named.get(0).server().equals(primary));
                    dissents = dissent ? dissents + 1 : 0;
                    if (dissents == RESET_ROUNDS) {
                        epoch = -1;
                        consider(named.get(0));
                    }
                });
    }

    private void heard(String channel, String text) {
        String[] words = text.split(" ", -1);
        if (channel.equals("+switch-master") && words.length == 5 && words[0].equals(address.name())) {
            // A message about an earlier primary is late, or spells the host in another way. Then the answers decide.
            if ((words[1] + ":" + words[2]).equals(String.valueOf(primary))) {
                adopt(new Server(words[3], Integer.parseInt(words[4])));
            }
            askAll();
        } else if (text.startsWith("master " + address.name() + " ")) {
            if (channel.equals("+failover-state-select-slave")) {
                beginHold();
            } else if (channel.startsWith("-failover-abort-")) {
                endHold(holds);
            }
        } else if (channel.equals(DEAF) && !warned) {
            warned = true;
            LOG.warn(
                    "Sentinel {} sends no events, so a planned failover can lose writes: allow PSUBSCRIBE there", text);
        }
    }

    /** The old primary says OK to writes for another second, and its successor will not get them. */
    private synchronized void beginHold() {
        long hold = ++holds;
        held = true;
        tell(follower -> follower.hold(true));
        after(HOLD_NANOS, () -> endHold(hold));
        LOG.info("the Sentinels begin a failover of {}: its commands wait", address);
    }

    private synchronized void endHold(long hold) {
        if (held && hold == holds) {
            held = false;
            tell(follower -> follower.hold(false));
            LOG.warn("the failover of {} has not switched: commands go to {} again", address, primary);
        }
    }

    private synchronized void adopt(Server now) {
        Server before = primary;
        primary = now;
        if (before != null && !before.equals(now)) {
            held = false;
            tell(Follower::switched);
            LOG.info("the primary of {} is {} now, and no longer {}", address, now, before);
        }
    }
}
