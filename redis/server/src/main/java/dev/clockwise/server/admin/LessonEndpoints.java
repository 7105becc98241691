package dev.clockwise.server.admin;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.PlacementRule;
import dev.clockwise.placement.JumpRule;
import dev.clockwise.placement.RendezvousRule;
import dev.clockwise.server.admin.http.AdminResponse;
import dev.clockwise.server.admin.http.BadQueryException;
import dev.clockwise.server.admin.http.QueryParameters;
import dev.clockwise.server.page.Lesson;
import dev.clockwise.server.page.LessonJavaExample;
import dev.clockwise.server.page.LessonRedis;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The endpoints behind the lesson, the web UI's interactive tutorial on consistent hashing. Parameters are bounded so
 * that every request is cheap.
 */
final class LessonEndpoints {

    private static final String ALL_NODES = "A,B,C,D,E";
    private static final int MAX_POINTS = 1_000;
    private static final int MAX_COPIES = 5;
    private static final int MAX_SUB_KEYS = 100;

    private LessonEndpoints() {}

    static AdminResponse keys(QueryParameters query) {
        return AdminResponse.json(200, Lesson.keys());
    }

    static AdminResponse frame(QueryParameters query) {
        query.rejectUnknownParameters("nodes", "points", "nodesAfter", "pointsAfter");
        return AdminResponse.json(200, Lesson.change(ring(query), ringAfter(query)));
    }

    static AdminResponse modulo(QueryParameters query) {
        query.rejectUnknownParameters("nodes", "nodesAfter");
        return AdminResponse.json(200, Lesson.moduloOwners(ring(query), ringAfter(query)));
    }

    static AdminResponse owners(QueryParameters query) {
        query.rejectUnknownParameters("placement", "nodes", "points", "nodesAfter");
        String type = Objects.requireNonNullElse(query.text("placement"), "lesson");
        PlacementRule rule = switch (type) {
            case "lesson" -> Lesson.rule(points(query));
            case "rendezvous" -> RendezvousRule.NATIVE;
            case "jump" -> JumpRule.NATIVE;
            default ->
                throw new BadQueryException("placement must be lesson, rendezvous or jump (was \"" + type + "\")");
        };
        return AdminResponse.json(200, Lesson.owners(rule, nodes(query, "nodes"), nodesAfter(query)));
    }

    static AdminResponse replicas(QueryParameters query) {
        query.rejectUnknownParameters("nodes", "points");
        return AdminResponse.json(200, Lesson.replicas(ring(query)));
    }

    static AdminResponse count(QueryParameters query) {
        query.rejectUnknownParameters("nodes", "points");
        return AdminResponse.json(200, Lesson.keyCounts(ring(query)));
    }

    static AdminResponse hotKey(QueryParameters query) {
        query.rejectUnknownParameters("nodes", "points", "subKeys");
        int subKeys = query.positiveInt("subKeys", 1, MAX_SUB_KEYS);
        return AdminResponse.json(200, Lesson.hotKeyLoad(ring(query), subKeys));
    }

    static AdminResponse javaExample(QueryParameters query) {
        query.rejectUnknownParameters();
        return AdminResponse.json(200, LessonJavaExample.create());
    }

    static AdminResponse walk(QueryParameters query) {
        query.rejectUnknownParameters("nodes", "points", "key", "keyBase64", "copies");
        int copies = query.positiveInt("copies", 1, MAX_COPIES);
        return AdminResponse.json(200, Lesson.lookup(ring(query), ExplainEndpoint.parseKey(query), copies));
    }

    /** Runs the predefined Redis commands of a lesson scene. No user input is sent to Redis. */
    static AdminResponse run(QueryParameters query, LessonRedis redis) throws InterruptedException {
        query.rejectUnknownParameters("scene", "read");
        String scene = Objects.requireNonNullElse(query.text("scene"), "");
        int keyNumberToRead = query.positiveInt("read", 1, LessonRedis.KEYS.size());
        try {
            return switch (scene) {
                case "miss" -> AdminResponse.json(200, redis.runCacheMiss());
                case "full" -> AdminResponse.json(200, redis.runEviction(keyNumberToRead - 1));
                default -> throw new BadQueryException("scene must be miss or full (was \"" + scene + "\")");
            };
        } catch (IOException e) {
            return AdminResponse.error(
                    503,
                    "the lesson's Redis server failed (" + e.getMessage() + "): try again; your nodes are unaffected");
        }
    }

    private static Placement ring(QueryParameters query) {
        return Lesson.ring(nodes(query, "nodes"), points(query));
    }

    private static Placement ringAfter(QueryParameters query) {
        return Lesson.ring(nodesAfter(query), query.positiveInt("pointsAfter", points(query), MAX_POINTS));
    }

    private static List<Node> nodesAfter(QueryParameters query) {
        return nodes(query, query.text("nodesAfter") == null ? "nodes" : "nodesAfter");
    }

    private static int points(QueryParameters query) {
        return query.positiveInt("points", 1, MAX_POINTS);
    }

    private static List<Node> nodes(QueryParameters query, String name) {
        String list = Objects.requireNonNullElse(query.text(name), ALL_NODES);
        if (!(list + ",").matches("(A(=2)?,)?(B(=2)?,)?(C(=2)?,)?(D(=2)?,)?(E(=2)?,)?")) {
            throw new BadQueryException(name + " must be a subset of " + ALL_NODES
                    + " in that order, with =2 for double weight (was \"" + list + "\"): for example A,B=2,D");
        }
        return Stream.of(list.split(",", -1))
                .map(node -> Node.of(node.substring(0, 1)).withWeight(node.endsWith("=2") ? 2 : 1))
                .toList();
    }
}
