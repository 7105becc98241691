package dev.clockwise.cli.dialects;

import dev.clockwise.dialect.Dialect;
import dev.clockwise.dialect.Dialect.Parameter;
import dev.clockwise.dialect.Dialects;
import dev.clockwise.topology.internal.document.PlacementFormats;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The output of {@code dialects --json}: all dialects, and the systems that have none. */
record DialectsJson(List<DialectJson> dialects, List<Refused> refused) {

    record Refused(String system, String reason) {}

    record AttributeJson(String name, String words, boolean required) {}

    record DialectJson(
            String name,
            String system,
            String places,
            String proof,
            List<ParameterJson> parameters,
            List<AttributeJson> attributes,
            @Nullable String points) {
        static DialectJson of(Dialect dialect) {
            return new DialectJson(
                    dialect.name(),
                    dialect.system(),
                    dialect.words(),
                    dialect.proof().name().toLowerCase(Locale.ROOT),
                    dialect.parameters().stream().map(ParameterJson::of).toList(),
                    dialect.attributes().stream()
                            .map(field -> new AttributeJson(field.name(), field.words(), field.required()))
                            .toList(),
                    PlacementFormats.pointField(dialect.rule()).orElse(null));
        }
    }

    record ParameterJson(
            String name,
            String words,
            String type,
            @Nullable String standard,
            List<String> choices) {
        static ParameterJson of(Parameter parameter) {
            String type = !parameter.choices().isEmpty() ? "choice" : parameter.isNumber() ? "integer" : "text";
            return new ParameterJson(
                    parameter.name(), parameter.words(), type, parameter.standard(), parameter.choices());
        }
    }

    static DialectsJson all() {
        return new DialectsJson(
                Dialects.all().stream().map(DialectJson::of).toList(),
                Dialects.refused().stream()
                        .map(system -> new Refused(system.system(), system.reason()))
                        .toList());
    }
}
