package dev.clockwise.router.replication;

import dev.clockwise.router.fence.ReservedKeys;
import dev.clockwise.router.fleet.Holder;
import dev.clockwise.router.fleet.Membership;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.node.Handshake;
import dev.clockwise.router.node.NodeClient;
import dev.clockwise.router.node.Role;
import dev.clockwise.topology.document.Member;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.wire.reply.Words;
import dev.clockwise.wire.resp.Value;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * K1: the name of a server's data. It begins with a mark of the server's run id, and is kept at the server. So a restart
 * ends it, even with data from disk, and so does a flush.
 *
 * @param name as the document has it
 * @param previous the one that the server had when it got this one, from its disk; empty if it had none
 * @param dumpFormat the version of its {@code DUMP} format. Release 1.0 copies only between equal formats
 */
public record Incarnation(String name, String previous, int dumpFormat) {

    /** A payload of DUMP ends with two bytes of version and eight of checksum. */
    private static final int DUMP_FOOTER = 10;

    /**
     * Returns the incarnation of a server, which gets a new one if it has none of its present run. The link must not reconnect.
     *
     * @param published the server's incarnation in the document; empty if there is none. Eviction does not end it
     */
    public static CompletableFuture<Incarnation> claim(NodeClient link, String published, RandomGenerator random) {
        String suffix = HexFormat.of().toHexDigits(random.nextInt());
        return runId(link)
                .thenCompose(run -> NodeScript.claim(link, mark(run) + "-" + suffix, published))
                .thenCompose(reply -> {
                    List<Value> names = ((Value.Values) reply).values();
                    return dumpFormat(link)
                            .thenApply(format -> new Incarnation(
                                    names.get(0).toString(), names.get(1).toString(), format));
                });
    }

    /** The {@link #dumpFormat} of a server that has an incarnation. */
    static CompletableFuture<Integer> dumpFormat(NodeClient link) {
        return link.ask("DUMP", ReservedKeys.REPLICATION).thenApply(reply -> {
            if (!(reply instanceof Value.Text payload)) {
                throw new StepException(
                        StepException.Kind.EVICTED, "the state of replication was evicted or flushed just now");
            }
            byte[] bytes = payload.bytes();
            return Byte.toUnsignedInt(bytes[bytes.length - DUMP_FOOTER])
                    | (Byte.toUnsignedInt(bytes[bytes.length - DUMP_FOOTER + 1]) << 8);
        });
    }

    /** Enters a version at a server, and fails unless that has the document's incarnation. The link must not reconnect. */
    public static CompletableFuture<NodeScript.Report> verify(NodeClient link, Membership under, Holder at) {
        return runId(link)
                .thenCompose(run -> isOfRun(at.member(), run)
                        ? NodeScript.enter(link, under, at)
                        : CompletableFuture.failedFuture(StepException.lost()))
                .exceptionally(problem -> {
                    throw StepException.at(at, problem);
                });
    }

    /** Refuses a router's new channel if its server has lost the document's incarnation, or takes no writes. */
    public static void check(Handshake handshake, RoutingTable table) {
        Membership membership = table.membership();
        Holder holder = membership == null || handshake.role() != Role.ROUTER
                ? null
                : membership.at(handshake.address().toString().toLowerCase(Locale.ROOT));
        if (membership == null || holder == null) {
            return;
        }
        CompletableFuture<?> unused = NodeScript.enter(handshake.client(), membership, holder)
                .whenComplete((report, problem) -> {
                    StepException failed = problem == null ? null : StepException.of(problem);
                    if (failed != null && failed.kind() == StepException.Kind.UNANSWERED) {
                        return; // the connection reports why it was lost
                    }
                    if (failed != null && failed.text().startsWith("BUSY ")) {
                        handshake.busy();
                    } else if (failed != null && failed.text().startsWith("NOAUTH ")) {
                        return; // the fence cannot be read either, and that refusal names the remedy
                    } else if (failed != null && !failed.refusesOlderCopies()) {
                        handshake.refuse(failed.text());
                    } else if (!isOfRun(holder.member(), handshake.runId())) {
                        handshake.refuse(StepException.lost().text());
                    }
                });
    }

    /** Whether the server with this run id has not restarted since a member got its incarnation. */
    public static boolean isOfRun(Member member, String runId) {
        return member.incarnation().startsWith(mark(runId));
    }

    private static String mark(String runId) {
        return HexFormat.of().toHexDigits((int) Revision.digest(Words.word(runId)));
    }

    private static CompletableFuture<String> runId(NodeClient link) {
        return link.info("server")
                .thenApply(info -> info.runId()
                        .orElseThrow(() -> new StepException(
                                StepException.Kind.REFUSED,
                                "INFO reports no run_id, so a restart would go unnoticed")));
    }
}
