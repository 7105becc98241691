package dev.clockwise.cli.dialects;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.dialect.Dialect;
import dev.clockwise.dialect.Dialect.Attribute;
import dev.clockwise.dialect.Dialect.Parameter;
import dev.clockwise.dialect.Dialects;
import dev.clockwise.topology.document.TopologyDocument;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Makes the text of {@code docs/dialects.md} from the code, and compares the two. */
class DialectsDocumentTest {

    private static final String HEAD = """
            # Dialects

            The rules by which other systems place keys, each under the name that documents and command lines use.
            `clockwise dialects` lists them, and `clockwise dialects NAME` shows one. `DialectsDocumentTest` makes this page.
            To add a dialect, follow [these three steps](../library/dialects/src/main/java/dev/clockwise/dialect/package-info.java).

            A placement names its dialect where others have a type, as in `placement: { dialect: libmemcached-modula }`; see
            [the topology document](formats/topology-v1.md#dialects). Where a dialect asks for the order of nodes, those given by
            `--nodes` have it from their places in the list.

            """;

    private final StringBuilder out = new StringBuilder(HEAD);

    @Test
    void theDocumentTellsEveryDialect() throws IOException {
        dialects();
        parameters();
        attributes();
        refused();
        Files.writeString(Path.of("target/dialects.md"), out);
        assertThat(Files.readString(Path.of("../docs/dialects.md")))
                .as("to update the document, run: cp cli/target/dialects.md docs/")
                .isEqualTo(out.toString());
        assertThat(HEAD.lines()).allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(120));
    }

    private void dialects() {
        row("dialect", "system", "how it places keys", "proof");
        row("---", "---", "---", "---");
        for (Dialect dialect : Dialects.all()) {
            row(
                    code(dialect.name()),
                    dialect.system(),
                    dialect.words(),
                    dialect.proof().toString());
        }
    }

    private void parameters() {
        out.append("\n## Parameters\n\n");
        row("dialect", "parameter", "what it decides", "values");
        row("---", "---", "---", "---");
        for (Dialect dialect : Dialects.all()) {
            for (Parameter parameter : dialect.parameters()) {
                row(code(dialect.name()), code(parameter.name()), parameter.words(), DialectsText.values(parameter));
            }
        }
    }

    private void attributes() {
        out.append("\n## What nodes tell\n\n");
        row("dialect", "field of a node", "what it is", "required");
        row("---", "---", "---", "---");
        for (Dialect dialect : Dialects.all()) {
            TopologyDocument.pointField(dialect.rule())
                    .ifPresent(field -> row(
                            code(dialect.name()),
                            code(field),
                            DialectsText.points(field),
                            DialectsText.isRequired(field) ? "yes" : ""));
            for (Attribute attribute : dialect.attributes()) {
                row(code(dialect.name()), code(attribute.name()), attribute.words(), attribute.required() ? "yes" : "");
            }
        }
    }

    private void refused() {
        out.append("\n## Not offered\n\n");
        row("system and rule", "why");
        row("---", "---");
        Dialects.refused().forEach(refused -> row(refused.system(), refused.reason()));
    }

    private void row(String... cells) {
        for (String cell : cells) {
            out.append("| ").append(cell.replace("|", "\\|")).append(cell.isEmpty() ? "" : " ");
        }
        out.append("|\n");
    }

    private static String code(String name) {
        return "`" + name + "`";
    }
}
