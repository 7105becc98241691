package dev.clockwise.server.admin;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.server.page.Lesson;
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

    static Answer count(Query query) {
        query.allow("nodes", "points");
        return Answer.json(200, json -> Lesson.count(json, ring(query)));
    }

    static Answer walk(Query query) {
        query.allow("nodes", "points", "key", "keyBase64", "copies");
        int copies = query.whole("copies", 1, MOST_COPIES);
        return Answer.json(200, json -> Lesson.walk(json, ring(query), ExplainPage.key(query), copies));
    }

    private static Placement ring(Query query) {
        return Lesson.ring(nodes(query, "nodes"), points(query));
    }

    private static Placement ringAfter(Query query) {
        List<Node> nodes = nodes(query, query.text("nodesAfter") == null ? "nodes" : "nodesAfter");
        return Lesson.ring(nodes, query.whole("pointsAfter", points(query), MOST_POINTS));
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
