package dev.clockwise.server.admin;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.PlacementRule;
import dev.clockwise.placement.JumpRule;
import dev.clockwise.placement.RendezvousRule;
import dev.clockwise.server.page.Lesson;
import dev.clockwise.server.page.LessonRedis;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** What the scenes ask about the lesson's ring. The limits keep every answer cheap. */
final class LessonPages {

    private static final String ALL = "A,B,C,D,E";
    private static final int MOST_POINTS = 1_000;
    private static final int MOST_COPIES = 5;

    private LessonPages() {}

    static Answer keys(Query query) {
        return Answer.json(200, Lesson::keys);
    }

    static Answer frame(Query query) {
        query.allow("nodes", "points", "nodesAfter", "pointsAfter");
        return Answer.json(200, json -> Lesson.frame(json, ring(query), ringAfter(query)));
    }

    static Answer modulo(Query query) {
        query.allow("nodes", "nodesAfter");
        return Answer.json(200, json -> Lesson.modulo(json, ring(query), ringAfter(query)));
    }

    static Answer owners(Query query) {
        query.allow("placement", "nodes", "points", "nodesAfter");
        String type = Objects.requireNonNullElse(query.text("placement"), "lesson");
        PlacementRule rule = switch (type) {
            case "lesson" -> Lesson.rule(points(query));
            case "rendezvous" -> RendezvousRule.NATIVE;
            case "jump" -> JumpRule.NATIVE;
            default ->
                throw new BadQueryException("placement must be lesson, rendezvous or jump (was \"" + type + "\")");
        };
        return Answer.json(200, json -> Lesson.owners(json, rule, nodes(query, "nodes"), nodesAfter(query)));
    }

    static Answer replicas(Query query) {
        query.allow("nodes", "points");
        return Answer.json(200, json -> Lesson.replicas(json, ring(query)));
    }

    static Answer count(Query query) {
        query.allow("nodes", "points");
        return Answer.json(200, json -> Lesson.count(json, ring(query)));
    }

    static Answer walk(Query query) {
        query.allow("nodes", "points", "key", "keyBase64", "copies");
        int copies = query.whole("copies", 1, MOST_COPIES);
        return Answer.json(200, json -> Lesson.walk(json, ring(query), ExplainPage.key(query), copies));
    }

    /** Runs the fixed commands of a scene. No text of the query reaches Redis. */
    static Answer run(Query query, LessonRedis redis) throws InterruptedException {
        query.allow("scene", "read");
        String scene = Objects.requireNonNullElse(query.text("scene"), "");
        int read = query.whole("read", 1, LessonRedis.KEYS.size());
        try {
            return switch (scene) {
                case "miss" -> Answer.json(200, redis.miss());
                case "full" -> Answer.json(200, redis.full(read - 1));
                default -> throw new BadQueryException("scene must be miss or full (was \"" + scene + "\")");
            };
        } catch (IOException e) {
            return Answer.error(
                    503, "the lesson's Redis failed (" + e.getMessage() + "): ask again; your nodes are unchanged");
        }
    }

    private static Placement ring(Query query) {
        return Lesson.ring(nodes(query, "nodes"), points(query));
    }

    private static Placement ringAfter(Query query) {
        return Lesson.ring(nodesAfter(query), query.whole("pointsAfter", points(query), MOST_POINTS));
    }

    private static List<Node> nodesAfter(Query query) {
        return nodes(query, query.text("nodesAfter") == null ? "nodes" : "nodesAfter");
    }

    private static int points(Query query) {
        return query.whole("points", 1, MOST_POINTS);
    }

    private static List<Node> nodes(Query query, String name) {
        String list = Objects.requireNonNullElse(query.text(name), ALL);
        if (!(list + ",").matches("(A(=2)?,)?(B(=2)?,)?(C(=2)?,)?(D(=2)?,)?(E(=2)?,)?")) {
            throw new BadQueryException(name + " must be some of " + ALL + " in this order, with =2 for twice the"
                    + " weight (was \"" + list + "\"): write it as A,B=2,D");
        }
        return Stream.of(list.split(",", -1))
                .map(node -> Node.of(node.substring(0, 1)).withWeight(node.endsWith("=2") ? 2 : 1))
                .toList();
    }
}
