package dev.clockwise.router.internal.identity;

import dev.clockwise.Node;
import dev.clockwise.router.internal.identity.OwnerEvidence.Decision;
import dev.clockwise.router.internal.identity.OwnerEvidence.Outcome;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.topology.Subscription;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.RefusedEditException;
import dev.clockwise.topology.internal.store.StoreException;
import dev.clockwise.topology.internal.text.Runbook;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one router from serving owners that a manual edit has changed. It applies the {@link OwnerCheck} to the
 * router's first document and to its source, compares each server's records with the document in the first handshake,
 * and maintains the record of what the router serves. It does nothing for a source that cannot be edited. Thread-safe.
 *
 * <p>A router that starts while servers are silent is <i>unconfirmed</i>, because one of them may contradict its
 * document. It serves keys, but writes provisional records, which yield to all others. It is confirmed once it has seen
 * a record that is not provisional, or has heard from every server.
 */
public final class OwnerGuard implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(OwnerGuard.class);

    private static final long RECHECK_PAUSE_SECONDS = 3;

    private record Refusal(long version, RefusedEditException cause) {}

    private record Cached(Revision revision, OwnerRecord record) {}

    private final TopologySource source;
    private final OwnerCheck check;
    private final Runnable disconnectAll;
    private final AtomicBoolean rechecking = new AtomicBoolean();
    private final @Nullable Subscription subscription;

    /** False while a server that has not answered yet may contradict the document with which the router started. */
    private volatile boolean confirmed;

    /** The highest version of the records that this router may replace, because its servers were empty or a cache. */
    private volatile long overruledVersion = -1;

    /** Set if servers that were silent at the start have contradicted the document. */
    private volatile @Nullable Refusal refusal;

    private volatile @Nullable Cached cached;

    /**
     * Starts checking the source's edits.
     *
     * @param served maps the source's current revision to the router's, which differs if the router has rejected it
     * @param disconnectAll closes the router's connections, so that each has to pass {@link #findContradiction} again
     */
    public OwnerGuard(
            TopologySource source, NodeOptions options, UnaryOperator<Revision> served, Runnable disconnectAll) {
        this.source = source;
        this.disconnectAll = disconnectAll;
        this.check = new OwnerCheck(source.name(), options, this::claimOf);
        this.subscription = source.checkEdits((current, candidate, history) ->
                        check.check(current == null ? null : served.apply(current), candidate, history))
                .orElse(null);
    }

    /**
     * Checks the router's first document. Blocks for a few seconds if a server is silent.
     *
     * @throws RefusedEditException if it is refused
     */
    public void checkAtStart(Revision document) {
        if (subscription == null) {
            return;
        }
        try {
            learn(check.decide(null, document, version -> source.history(version, document.version())));
        } catch (StoreException historyUnreadable) {
            // The document stays unconfirmed, so the handshakes decide.
        }
    }

    private void learn(Decision decision) {
        if (decision.outcome() == Outcome.ADOPT && decision.conclusive()) {
            OwnerRecord expected = decision.expected();
            overruledVersion = Math.max(overruledVersion, expected == null ? -1 : expected.version());
            confirmed = true;
        }
    }

    /** Returns why the router must not use a server under this revision. Does not block. */
    public Optional<String> findContradiction(
            Revision revision, Node node, ServerIdentity identity, boolean isFirstContact) {
        RefusedEditException refused = refusalOf(revision);
        if (refused != null) {
            recheck(revision);
            return Optional.of("the topology was refused");
        }
        if (subscription == null || !isFirstContact) {
            return Optional.empty();
        }
        OwnerRecord serving = confirmed ? claimOf(revision) : null;
        Decision decision = new OwnerEvidence(Map.of(node, identity))
                .decide(revision, recordOf(revision), null, serving, version -> List.of());
        if (decision.outcome() == Outcome.ADOPT) {
            if (serving == null) {
                learn(decision);
            }
            return Optional.empty();
        }
        if (decision.outcome() == Outcome.REFUSE_EDIT) {
            recheck(revision); // the history or another server may show that the document was published
        }
        return Optional.of("it was used with other owners under version "
                + Objects.requireNonNull(decision.expected()).version() + ", but this router has version "
                + revision.version() + ": update " + source.name() + ", or see " + Runbook.RESTORE_STORE);
    }

    private void recheck(Revision revision) {
        if (!rechecking.compareAndSet(false, true)) {
            return;
        }
        Thread thread = new Thread(
                () -> {
                    try {
                        checkAtStart(revision);
                        refusal = null;
                    } catch (RefusedEditException e) {
                        refuse(revision, e);
                    } finally {
                        CompletableFuture.delayedExecutor(RECHECK_PAUSE_SECONDS, TimeUnit.SECONDS)
                                .execute(() -> rechecking.set(false));
                    }
                },
                "clockwise-owner-check");
        thread.setDaemon(true);
        thread.start();
    }

    private void refuse(Revision revision, RefusedEditException cause) {
        boolean isNew = refusalOf(revision) == null;
        refusal = new Refusal(revision.version(), cause);
        if (isNew) {
            LOG.error("no keys are served: {}", cause.getMessage());
            disconnectAll.run();
        }
    }

    /** Returns why the router serves no keys under this revision, or null. */
    public @Nullable RefusedEditException refusalOf(Revision revision) {
        Refusal last = refusal;
        return last != null && last.version() == revision.version() ? last.cause() : null;
    }

    /** Confirms the document once every active node has passed {@link #findContradiction}. */
    public void confirmIf(BooleanSupplier haveAllPassed) {
        if (!confirmed && haveAllPassed.getAsBoolean()) {
            confirmed = true;
        }
    }

    /** Updates the node's served record, unless it has precedence, and removes the published records before it. */
    void updateRecords(Mark mark, Revision revision, Node node, ServerIdentity identity) {
        if (subscription == null
                || revision.replication().isPresent()
                || revision.topology().node(node.id()).isEmpty()
                || refusalOf(revision) != null) {
            return;
        }
        OwnerRecord own = recordOf(revision).with(revision.version(), !confirmed);
        OwnerRecord stored = OwnerRecord.servedIn(identity, node).orElse(null);
        if (stored != null && !stored.provisional() && stored.owners().isSameAs(own.owners())) {
            confirmed = true;
        }
        if (stored == null
                || OwnerRecord.PRECEDENCE.compare(own, stored) > 0
                || (stored.version() <= overruledVersion && !stored.owners().isSameAs(own.owners()))) {
            mark.set(OwnerRecord.servedField(node), own.value());
            if (stored != null && !stored.isOfOtherFleetThan(own.scope(), identity)) {
                removeFormerFleetIds(mark, identity, stored.scope(), own.scope());
            }
        }
        OwnerRecord.publishedIn(identity, node).forEach((field, published) -> {
            if (!own.provisional() && published.version() <= own.version()) {
                mark.remove(field);
            }
        });
    }

    /** An id that still lists the former node ids would make the former document pass as another fleet's. */
    private static void removeFormerFleetIds(Mark mark, ServerIdentity identity, String formerScope, String scope) {
        identity.fleetIds().stream()
                .filter(id -> identity.field(id).contains(formerScope)
                        && !identity.field(id).contains(scope))
                .forEach(mark::removeUnlessSet);
    }

    /** Returns the record with which this router's own revision competes against those of the servers. */
    private OwnerRecord claimOf(Revision revision) {
        return recordOf(revision).with(Math.max(revision.version(), overruledVersion), !confirmed);
    }

    @SuppressWarnings("ReferenceEquality") // comparing revisions costs O(nodes)
    private OwnerRecord recordOf(Revision revision) {
        Cached last = cached;
        if (last == null || last.revision() != revision) {
            last = new Cached(revision, OwnerRecord.of(revision));
            cached = last;
        }
        return last.record();
    }

    @Override
    public void close() {
        if (subscription != null) {
            subscription.close();
        }
    }
}
