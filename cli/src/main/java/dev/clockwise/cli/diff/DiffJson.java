package dev.clockwise.cli.diff;

import dev.clockwise.Method;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.difference.Cause;
import dev.clockwise.difference.Change;
import dev.clockwise.difference.Diagnosis;
import dev.clockwise.difference.Difference;
import dev.clockwise.difference.KeyDifference;
import dev.clockwise.topology.json.Json;

/** A difference as one JSON document. */
final class DiffJson {

    private final DiffReport diff;
    private final Json json;

    private DiffJson(DiffReport diff, Json json) {
        this.diff = diff;
        this.json = json;
    }

    static void print(DiffReport diff, Terminal terminal) {
        try (Json json = new Json(terminal.out())) {
            json.object(new DiffJson(diff, json)::body);
        }
    }

    private void body() {
        json.flag("alike", diff.isAlike());
        side("left", diff.left());
        side("right", diff.right());
        json.array("onlyLeft", diff.nodes().onlyLeft(), node -> json.text(node.id()));
        json.array("onlyRight", diff.nodes().onlyRight(), node -> json.text(node.id()));
        json.array(
                "matchedByAddress",
                diff.nodes().byAddress(),
                pair -> json.object(() -> json.text("left", pair.matched().id())
                        .text("right", pair.other().id())));
        exact();
        keys();
        diagnosis();
    }

    private void side(String name, DiffReport.Side side) {
        json.object(name, () -> {
            json.text("name", side.name()).text("rule", side.rule()).number("nodes", side.nodes());
            json.array("hashedById", side.hashedById(), node -> json.text(node.id()));
        });
    }

    private void exact() {
        Difference exact = diff.exact();
        if (exact == null) {
            json.nothing("exact");
            return;
        }
        json.object("exact", () -> {
            json.share(exact.share());
            json.text("method", Method.EXACT.toString());
            exact.first()
                    .ifPresent(first -> json.object(
                            "first",
                            () -> json.text(
                                            "position",
                                            first.position().toBigInteger().toString())
                                    .node("left", first.left())
                                    .node("right", first.right())));
        });
    }

    private void keys() {
        if (diff.keys().isEmpty()) {
            json.nothing("keys");
            return;
        }
        json.object("keys", () -> {
            json.number("keys", diff.countedKeys()).number("different", diff.differentKeys());
            diff.firstKey().ifPresent(this::first);
        });
    }

    private void first(KeyDifference.FirstKey first) {
        json.object(
                "first",
                () -> json.key(first.key(), 0, first.key().length)
                        .node("left", first.left())
                        .node("right", first.right()));
    }

    private void diagnosis() {
        Diagnosis diagnosis = diff.diagnosis();
        if (diagnosis == null) {
            json.nothing("diagnosis");
            return;
        }
        json.object("diagnosis", () -> {
            json.flag("whole", diagnosis.isWhole());
            json.array("causes", diagnosis.causes(), this::cause);
            diagnosis
                    .setting()
                    .ifPresent(setting -> json.object(
                            "setting",
                            () -> json.text("side", setting.side().toString())
                                    .text("parameter", setting.name())
                                    .text("value", setting.wanted())));
            json.array("parts", diagnosis.parts(), this::cause);
            json.flag("differentKinds", diagnosis.isOfDifferentKinds());
        });
    }

    private void cause(Cause cause) {
        Change change = cause.change();
        json.object(() -> {
            json.text("aspect", change.aspect().toString())
                    .text("name", change.name())
                    .text("left", change.left())
                    .text("right", change.right());
            json.object("rest", () -> json.share(cause.rest()));
            json.flag("exact", cause.exact());
        });
    }
}
