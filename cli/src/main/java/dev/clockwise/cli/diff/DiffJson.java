package dev.clockwise.cli.diff;

import dev.clockwise.Method;
import dev.clockwise.Node;
import dev.clockwise.difference.Difference;
import dev.clockwise.difference.internal.Cause;
import dev.clockwise.difference.internal.Change;
import dev.clockwise.difference.internal.Diagnosis;
import dev.clockwise.server.json.Inline;
import dev.clockwise.server.json.KeyJson;
import dev.clockwise.server.json.MeasuredShareJson;
import dev.clockwise.server.json.OmitIfNull;
import dev.clockwise.server.json.ShareJson;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The output of {@code diff --json}. */
record DiffJson(
        boolean alike,
        DiffReport.Side left,
        DiffReport.Side right,
        List<Node> onlyLeft,
        List<Node> onlyRight,
        List<Match> matchedByAddress,
        @Nullable Exact exact,
        @Nullable Keys keys,
        @Nullable DiagnosisJson diagnosis) {

    record Match(Node left, Node right) {}

    record FirstPosition(String position, Node left, Node right) {}

    record Exact(
            @Inline MeasuredShareJson share,
            @OmitIfNull @Nullable FirstPosition first) {
        static Exact of(Difference difference) {
            return new Exact(
                    MeasuredShareJson.of(difference.share(), Method.EXACT),
                    difference
                            .first()
                            .map(first -> new FirstPosition(
                                    first.position().toBigInteger().toString(), first.left(), first.right()))
                            .orElse(null));
        }
    }

    record FirstKey(@Inline KeyJson key, Node left, Node right) {}

    record Keys(
            long keys, long different, @OmitIfNull @Nullable FirstKey first) {
        static Keys of(DiffReport diff) {
            return new Keys(
                    diff.countedKeys(),
                    diff.differentKeys(),
                    diff.firstKey()
                            .map(first -> new FirstKey(KeyJson.of(first.key()), first.left(), first.right()))
                            .orElse(null));
        }
    }

    record Setting(String side, String parameter, String value) {}

    record CauseJson(String aspect, String name, String left, String right, ShareJson rest, boolean exact) {
        static CauseJson of(Cause cause) {
            Change change = cause.change();
            return new CauseJson(
                    change.aspect().toString(),
                    change.name(),
                    change.left(),
                    change.right(),
                    ShareJson.of(cause.rest()),
                    cause.exact());
        }
    }

    record DiagnosisJson(
            boolean whole,
            List<CauseJson> causes,
            @OmitIfNull @Nullable Setting setting,
            List<CauseJson> parts,
            boolean differentKinds) {
        static DiagnosisJson of(Diagnosis diagnosis) {
            return new DiagnosisJson(
                    diagnosis.isWhole(),
                    diagnosis.causes().stream().map(CauseJson::of).toList(),
                    diagnosis
                            .setting()
                            .map(setting -> new Setting(setting.side().toString(), setting.name(), setting.wanted()))
                            .orElse(null),
                    diagnosis.parts().stream().map(CauseJson::of).toList(),
                    diagnosis.isOfDifferentKinds());
        }
    }

    static DiffJson of(DiffReport diff) {
        return new DiffJson(
                diff.isIdentical(),
                diff.left(),
                diff.right(),
                diff.nodes().onlyLeft(),
                diff.nodes().onlyRight(),
                diff.nodes().byAddress().stream()
                        .map(pair -> new Match(pair.matched(), pair.other()))
                        .toList(),
                diff.exact() == null ? null : Exact.of(diff.exact()),
                diff.keys().isEmpty() ? null : Keys.of(diff),
                diff.diagnosis() == null ? null : DiagnosisJson.of(diff.diagnosis()));
    }
}
