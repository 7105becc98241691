package dev.clockwise.cli.diff;

import dev.clockwise.Method;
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

    DiffJson(DiffReport diff, Json json) {
        this.diff = diff;
        this.json = json;
    }

    void write() {
        json.flag("alike", diff.isAlike());
        side("left", diff.left());
        side("right", diff.right());
        json.array("onlyLeft", diff.nodes().onlyLeft(), node -> json.text(node.id()));
        json.array("onlyRight", diff.nodes().onlyRight(), node -> json.text(node.id()));
        json.objects(
                "matchedByAddress",
                diff.nodes().byAddress(),
                pair -> json.text("left", pair.matched().id())
                        .text("right", pair.other().id()));
        json.objectOrNull("exact", diff.exact(), this::exact);
        keys();
        json.objectOrNull("diagnosis", diff.diagnosis(), this::diagnosis);
    }

    private void side(String name, DiffReport.Side side) {
        json.object(name, () -> {
            json.text("name", side.name()).text("rule", side.rule()).number("nodes", side.nodes());
            json.array("hashedById", side.hashedById(), node -> json.text(node.id()));
        });
    }

    private void exact(Difference exact) {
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

    private void diagnosis(Diagnosis diagnosis) {
        json.flag("whole", diagnosis.isWhole());
        json.objects("causes", diagnosis.causes(), this::cause);
        diagnosis
                .setting()
                .ifPresent(setting -> json.object(
                        "setting",
                        () -> json.text("side", setting.side().toString())
                                .text("parameter", setting.name())
                                .text("value", setting.wanted())));
        json.objects("parts", diagnosis.parts(), this::cause);
        json.flag("differentKinds", diagnosis.isOfDifferentKinds());
    }

    private void cause(Cause cause) {
        Change change = cause.change();
        json.text("aspect", change.aspect().toString())
                .text("name", change.name())
                .text("left", change.left())
                .text("right", change.right());
        json.share("rest", cause.rest());
        json.flag("exact", cause.exact());
    }
}
