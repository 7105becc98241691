package dev.clockwise.router.sentinel;

import dev.clockwise.router.node.BackgroundTasks;
import dev.clockwise.router.node.Dialer;
import dev.clockwise.router.node.PrimaryTracker;
import dev.clockwise.router.node.SentinelAddress;
import io.netty.channel.EventLoop;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the primary that some Sentinels watch, for all connections of a process to it. It listens to every Sentinel, acts
 * on the first that reports a switch, and asks them all each second. Within one replication group the highest
 * epoch decides, and otherwise the majority.
 *
 * <p>It works in one event loop. {@link #join}, {@link #leave}, {@link #status} and {@link #primary} are thread-safe.
 */
final class SentinelGroup implements PrimaryTracker {

    /** The event of a Sentinel that refuses the subscription. */
    static final String DEAF = "deaf";

    private static final Logger LOG = LoggerFactory.getLogger(SentinelGroup.class);
    private static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long SOON_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long STRAGGLER_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long HOLD_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** If most Sentinels name another server with an old epoch for so many rounds, they were set up anew. */
    private static final int RESET_ROUNDS = 5;

    /** After a failover the Sentinels need about two seconds to agree, so a shorter disagreement is not reported. */
    private static final int DISAGREEMENT_ROUNDS = 4;

    private final SentinelAddress address;
    private final EventLoop loop;
    private final List<SentinelLink> links;
    private final Map<Follower, EventLoop> followers = new LinkedHashMap<>();

    /** The reason for each Sentinel whose last query has failed. */
    private final Map<SentinelLink, String> unreachable = new ConcurrentHashMap<>();

    private volatile @Nullable String disagreement;
    private int disagreementRounds;

    /** The latest answer that the router follows. */
    private @Nullable SentinelAnswer followed;

    private volatile @Nullable Server primary;
    private boolean polling;
    private boolean held;
    private long holds;

    private long askedAt;
    private int outvotedRounds;
    private int mostSentinels;
    private boolean warned;

    /** The first round of questions. It ends with the primary, or fails with the reason. */
    private @Nullable CompletableFuture<Server> search;

    SentinelGroup(SentinelAddress address, EventLoop loop, Dialer dialer) {
        this.address = address;
        this.loop = loop;
        this.links = address.sentinels().stream()
                .map(sentinel -> new SentinelLink(sentinel, address.name(), dialer, this::heard))
                .toList();
        this.mostSentinels = links.size();
    }

    @Override
    public synchronized boolean join(Follower follower, EventLoop its) {
        followers.put(follower, its);
        if (!polling) {
            polling = true;
            pollLater();
        }
        return held;
    }

    @Override
    public synchronized void leave(Follower follower) {
        followers.remove(follower);
    }

    SentinelStatus status() {
        return new SentinelStatus(unreachable.values().stream().sorted().toList(), disagreement);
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
    @Override
    public CompletableFuture<Server> primary() {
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

    /** Waits for all Sentinels, but only briefly once a majority agrees. */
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
        List<CompletableFuture<SentinelAnswer>> answers = askAll();
        Runnable decide = () -> {
            if (found.isDone()) {
                return;
            }
            List<SentinelAnswer> received = received(answers);
            noteDisagreement(received, 1);
            SentinelAnswer.elect(received).ifPresent(this::follow);
            Server best = primary;
            if (best != null) {
                found.complete(best);
            } else {
                found.completeExceptionally(new IllegalStateException(
                        received.isEmpty()
                                ? "no Sentinel names its primary; " + whyNot(answers)
                                : "its Sentinels disagree, without a majority: " + disagreement));
            }
        };
        for (CompletableFuture<SentinelAnswer> answer : answers) {
            CompletableFuture<?> unused = answer.thenRun(
                    () -> majority(received(answers)).ifPresent(agreed -> after(STRAGGLER_NANOS, decide)));
        }
        CompletableFuture<?> unused = CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .whenComplete((done, problem) -> decide.run());
        return found;
    }

    private static List<SentinelAnswer> received(List<CompletableFuture<SentinelAnswer>> answers) {
        return answers.stream()
                .filter(answer -> answer.isDone() && !answer.isCompletedExceptionally())
                .map(CompletableFuture::join)
                .toList();
    }

    /** Returns the answer that more than half of the listed Sentinels vote for. */
    private Optional<SentinelAnswer> majority(List<SentinelAnswer> answers) {
        return SentinelAnswer.elect(answers).filter(best -> best.votesIn(answers) > links.size() / 2);
    }

    /** A refusal says more than a Sentinel that is down. */
    private String whyNot(List<CompletableFuture<SentinelAnswer>> failed) {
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
        Future<?> unused = loop.schedule(() -> BackgroundTasks.runGuarded(task), nanos, TimeUnit.NANOSECONDS);
    }

    private void pollLater() {
        after(ROUND_NANOS, () -> {
            if (!stopIfUnused()) {
                pollLater();
                if (primary != null) {
                    tallyRound(askAll());
                }
            }
        });
    }

    private synchronized boolean isUnused() {
        return followers.isEmpty();
    }

    private synchronized boolean stopIfUnused() {
        if (isUnused()) {
            polling = false;
            primary = null;
            followed = null;
            links.forEach(SentinelLink::close);
        }
        return !polling;
    }

    private List<CompletableFuture<SentinelAnswer>> askAll() {
        askedAt = loop.ticker().nanoTime();
        List<CompletableFuture<SentinelAnswer>> answers =
                links.stream().map(SentinelLink::ask).toList();
        for (int i = 0; i < links.size(); i++) {
            SentinelLink link = links.get(i);
            CompletableFuture<?> unused = answers.get(i).whenComplete((answer, problem) -> {
                if (problem == null) {
                    answered(link);
                    consider(answer);
                } else if (!isUnused() && unreachable.put(link, link.why(problem)) == null) {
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
        if (unreachable.remove(link) != null && unreachable.isEmpty()) {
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

    private void consider(SentinelAnswer answer) {
        SentinelAnswer current = followed;
        if (current != null && answer.supersedes(current)) {
            follow(answer);
        } else if (current != null && answer.agreesWith(current)) {
            followed = answer; // it has the current replicas
        }
    }

    private void follow(SentinelAnswer answer) {
        followed = answer;
        adopt(answer.primary());
    }

    private void tallyRound(List<CompletableFuture<SentinelAnswer>> answers) {
        CompletableFuture<?> unused = CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .whenComplete((done, problem) -> {
                    List<SentinelAnswer> received = received(answers);
                    noteDisagreement(received, DISAGREEMENT_ROUNDS);
                    Optional<SentinelAnswer> rival =
                            majority(received).filter(best -> followed != null && !isFollowed(best, received));
                    outvotedRounds = rival.isPresent() ? outvotedRounds + 1 : 0;
                    if (outvotedRounds >= RESET_ROUNDS) {
                        follow(rival.orElseThrow());
                    }
                });
    }

    /** Returns whether the router has the epoch and the primary of this answer, in any Sentinel's spelling. */
    private boolean isFollowed(SentinelAnswer answer, List<SentinelAnswer> all) {
        return followed != null
                && answer.agreesWith(followed)
                && all.stream()
                        .anyMatch(other ->
                                other.agreesWith(answer) && other.primary().equals(primary));
    }

    /** Reports Sentinels that have differed from each other, or from the router, for this many rounds. */
    private void noteDisagreement(List<SentinelAnswer> answers, int minRounds) {
        if (answers.stream()
                .allMatch(answer -> answer.namesSamePrimary(followed == null ? answers.get(0) : followed))) {
            disagreementRounds = 0;
            disagreement = null;
        } else if (++disagreementRounds >= minRounds) {
            String text = answers.stream().map(SentinelAnswer::toString).collect(Collectors.joining(", "));
            if (!text.equals(disagreement)) {
                LOG.warn(
                        "the Sentinels of {} disagree about its primary ({}): correct the ones that monitor the wrong server",
                        address.name(),
                        text);
            }
            disagreement = text;
        }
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
