package dev.clockwise.mover.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Node;
import dev.clockwise.local.LocalRedis;
import dev.clockwise.router.cluster.ClusterMember;
import dev.clockwise.router.cluster.ClusterView;
import dev.clockwise.router.node.NodeAddress;
import dev.clockwise.testkit.TestClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;

/** Talks to the nodes of a cluster directly. */
public final class ClusterNodes {
    /** The password of clusters that have one. */
    public static final String PASSWORD = "s3cret";

    private ClusterNodes() {}

    /** Its id in a topology. */
    public static String server(LocalRedis node) {
        return LocalRedis.HOST + ":" + node.port();
    }

    /** The strings and numbers of the reply to a line of words, one a line. */
    public static String ask(LocalRedis node, String line) {
        return askAll(node, List.of(line)).get(0);
    }

    /** The same for a pipeline. */
    public static List<String> askAll(LocalRedis node, List<String> lines) {
        try (TestClient talk = new TestClient(node.port())) {
            talk.call("AUTH " + PASSWORD);
            ByteArrayOutputStream requests = new ByteArrayOutputStream();
            lines.forEach(line -> requests.writeBytes(TestClient.request(TestClient.splitArguments(line))));
            talk.send(requests.toByteArray());
            List<String> replies = new ArrayList<>();
            while (replies.size() < lines.size()) {
                replies.add(values(new String(talk.read(), StandardCharsets.UTF_8)));
            }
            return replies;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String values(String reply) {
        return reply.lines()
                .filter(line -> !line.startsWith("*") && !line.startsWith("$"))
                .map(line -> line.startsWith(":") ? line.substring(1) : line)
                .collect(Collectors.joining("\n"))
                .strip();
    }

    /** The cluster as a node sees it. */
    public static ClusterView view(LocalRedis node) {
        return ClusterView.parse(ask(node, "CLUSTER NODES"), NodeAddress.of(Node.of(server(node))));
    }

    /** The cluster's own id of a node. */
    public static String id(LocalRedis node) {
        return ask(node, "CLUSTER MYID");
    }

    /** Each of these nodes knows exactly the others, has no open slot, and names the same one owner for each slot. */
    public static void assertAgree(List<LocalRedis> nodes) {
        List<ClusterView> views = nodes.stream().map(ClusterNodes::view).toList();
        Map<String, List<ClusterMember.Range>> claims = views.stream()
                .map(ClusterView::self)
                .collect(Collectors.toMap(ClusterMember::id, ClusterMember::slots));
        assertThat(views.stream().mapToInt(view -> view.self().slotCount()).sum())
                .isEqualTo(ClusterView.SLOTS);
        for (ClusterView view : views) {
            assertThat(view.openSlots()).isEmpty();
            assertThat(view.members().stream().collect(Collectors.toMap(ClusterMember::id, ClusterMember::slots)))
                    .isEqualTo(claims);
        }
    }

    /** Waits until something holds. */
    public static void until(String what, Callable<Boolean> condition) {
        await(what)
                .atMost(Duration.ofMinutes(10))
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(10))
                .until(condition);
    }
}
