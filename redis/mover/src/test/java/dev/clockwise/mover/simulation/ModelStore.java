package dev.clockwise.mover.simulation;

import dev.clockwise.Topology;
import dev.clockwise.topology.HistoryEntry;
import dev.clockwise.topology.NoActiveNode;
import dev.clockwise.topology.Subscription;
import dev.clockwise.topology.TopologyFeed;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.VersionConflictException;
import dev.clockwise.topology.document.Member;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** The store of the topology: one document with compare-and-set. Each program has its own late view of it. */
final class ModelStore {
    private static final long PATIENCE = 2 * World.SECONDS;

    /** They hear of each document before any program does. */
    final List<Consumer<HistoryEntry>> observers = new ArrayList<>();

    private final World world;
    private final Tampering sabotage;
    private final List<HistoryEntry> history = new ArrayList<>();
    private final NavigableMap<Long, Long> publishedAtNanos = new TreeMap<>();
    private final List<View> views = new ArrayList<>();

    ModelStore(World world, Tampering sabotage, Topology first) {
        this.world = world;
        this.sabotage = sabotage;
        publish("operator", "first", Revision.of(1, first));
    }

    Revision newest() {
        return history.get(history.size() - 1).revision();
    }

    Revision first() {
        return history.get(0).revision();
    }

    /** Returns whether a version was replaced before the given time. */
    boolean wasReplacedBefore(long version, long nanos) {
        return publishedAtNanos.tailMap(version, false).values().stream().anyMatch(time -> time < nanos);
    }

    String lastPublisher() {
        return history.get(history.size() - 1).who();
    }

    Revision anyRevision() {
        return world.oneOf(history).revision();
    }

    /** Like an operator who writes to the store itself, so that nothing is checked. */
    void overwrite(Revision next) {
        publish("operator", "overwrite", next.withVersion(newest().version() + 1));
    }

    private void publish(String who, String command, Revision next) {
        world.report(
                "#",
                who,
                "publishes version",
                next.version(),
                next.held().isEmpty() ? next.state() : "PAUSING",
                shown(next.topology()),
                next.next().map(target -> "-> " + shown(target)).orElse(""));
        next.replication()
                .ifPresent(section ->
                        world.report("#  ", command, "- replicas", section.replicas(), shown(section.notInSync())));
        HistoryEntry entry = new HistoryEntry(Optional.empty(), who, command, next);
        history.add(entry);
        publishedAtNanos.put(next.version(), world.nanoTime());
        observers.forEach(observer -> observer.accept(entry));
        views.forEach(View::notifyLater);
    }

    private static List<String> shown(Topology topology) {
        return topology.nodes().stream()
                .map(node -> node.id() + "@" + node.address())
                .toList();
    }

    private static List<String> shown(List<Member> members) {
        return members.stream()
                .map(each -> each.id() + " " + each.state() + " " + each.missing())
                .toList();
    }

    private long latency() {
        return world.between(100 * World.MICROS, 4 * World.MILLIS);
    }

    /** The source of one program. Each gate holds back one kind of message. */
    final class View implements TopologySource {
        Gate news = Gate.opened();
        Gate reads = Gate.opened();
        Gate proposals = Gate.opened();
        Gate confirmations = Gate.opened();

        private final Program program;
        private final TopologyFeed feed;

        View(Program program, Revision known) {
            this.program = program;
            this.feed = new TopologyFeed("store", sabotage.shown(program, known));
            views.add(this);
            notifyLater();
        }

        /** Late news report only the newest version, so others are skipped. */
        private void notifyLater() {
            program.after(latency(), () -> {
                if (news.isOpen()) {
                    learn(newest());
                } else {
                    news.then(this::notifyLater);
                }
            });
        }

        private void learn(Revision revision) {
            if (revision.version() > current().version()) {
                world.report(program, "learns version", revision.version());
                feed.adopt(sabotage.shown(program, revision));
                feed.tell();
            }
        }

        @Override
        public CompletionStage<Revision> read() {
            CompletableFuture<Revision> answer = withTimeout(() -> {});
            reads.then(() -> world.after(latency(), () -> reply(reads, found -> answer.complete(current()))));
            return answer;
        }

        /** A proposal may still arrive after its sender has given up. */
        @Override
        public CompletionStage<Revision> propose(
                long expected, Revision next, String command, NoActiveNode noActiveNode) {
            CompletableFuture<Revision> answer = withTimeout(() -> sabotage.unclearPublish(program));
            proposals.then(() -> world.after(latency(), () -> {
                long version = newest().version();
                if (version == expected) {
                    next.requireReplicationFits();
                    next.requireReplicationKept(newest());
                }
                if (sabotage.accepts(program, next, version == expected)) {
                    publish(
                            program.toString(),
                            command,
                            sabotage.stored(version == expected ? next : next.withVersion(version + 1)));
                    reply(confirmations, answer::complete);
                } else if (version == expected) {
                    reply(
                            confirmations,
                            found -> answer.completeExceptionally(new StoreException(name(), "it forbids the write")));
                } else {
                    reply(
                            confirmations,
                            found -> answer.completeExceptionally(
                                    new VersionConflictException(name(), expected, found, List.of())));
                }
            }));
            return answer;
        }

        private void reply(Gate gate, Consumer<Revision> arrival) {
            Revision found = newest();
            gate.then(() -> program.after(latency(), () -> {
                learn(found);
                arrival.accept(found);
            }));
        }

        private CompletableFuture<Revision> withTimeout(Runnable unanswered) {
            CompletableFuture<Revision> answer = new CompletableFuture<>();
            program.after(PATIENCE, () -> {
                if (answer.completeExceptionally(new StoreException(name(), "it did not answer in time"))) {
                    world.report(program, "gets no answer from the store");
                    unanswered.run();
                }
            });
            return answer;
        }

        @Override
        public List<HistoryEntry> history(long first, long last) {
            if (!reads.isOpen()) {
                throw new StoreException(name(), "it is away");
            }
            return history.stream()
                    .filter(entry -> entry.version() >= first && entry.version() <= last)
                    .toList();
        }

        @Override
        public Revision current() {
            return feed.current();
        }

        @Override
        public boolean isRemote() {
            return true;
        }

        @Override
        public String name() {
            return "store";
        }

        @Override
        public Subscription watch(Listener listener) {
            return feed.watch(listener);
        }

        @Override
        public void close() {
            feed.close();
        }
    }
}
