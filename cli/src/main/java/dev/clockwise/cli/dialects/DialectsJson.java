package dev.clockwise.cli.dialects;

import dev.clockwise.dialect.Dialect;
import dev.clockwise.dialect.Dialect.Attribute;
import dev.clockwise.dialect.Dialect.Parameter;
import dev.clockwise.dialect.Dialects;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.json.Json;
import java.util.Locale;

/** Dialects as one JSON document. */
final class DialectsJson {

    private final Json json;

    DialectsJson(Json json) {
        this.json = json;
    }

    /** Writes all dialects, and the rules that are not offered. */
    void all() {
        json.objects("dialects", Dialects.all(), this::dialect);
        json.objects(
                "refused",
                Dialects.refused(),
                refused -> json.text("system", refused.system()).text("reason", refused.reason()));
    }

    void dialect(Dialect dialect) {
        json.text("name", dialect.name())
                .text("system", dialect.system())
                .text("places", dialect.words())
                .text("proof", dialect.proof().name().toLowerCase(Locale.ROOT))
                .array("parameters", dialect.parameters(), this::parameter)
                .array("attributes", dialect.attributes(), this::attribute)
                .text("points", TopologyDocument.pointField(dialect.rule()).orElse(null));
    }

    private void parameter(Parameter parameter) {
        boolean word = !parameter.choices().isEmpty();
        json.object(() -> json.text("name", parameter.name())
                .text("words", parameter.words())
                .text("type", word ? "choice" : parameter.isNumber() ? "integer" : "text")
                .text("standard", parameter.standard())
                .array("choices", parameter.choices(), json::text));
    }

    private void attribute(Attribute attribute) {
        json.object(() -> json.text("name", attribute.name())
                .text("words", attribute.words())
                .flag("required", attribute.required()));
    }
}
