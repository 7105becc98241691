package dev.clockwise.cli.dialects;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.dialect.Dialect;
import dev.clockwise.dialect.Dialects;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Makes the text of {@code docs/dialects.md} from the code, and compares the two. */
class DialectsDocumentTest {

    private static final String HEAD = """
            # Dialects

            A dialect is the rule by which another system places keys. `clockwise dialects NAME` shows that rule, its parameters,
            and the fields that its nodes need. A test generates this page.

            A placement names its dialect where others have a type, as in `placement: { dialect: libmemcached-modula }`; see
            [the topology document](formats/topology-v1.md#dialects). Where a dialect asks for the order of nodes, those given by
            `--nodes` have it from their places in the list.

            A dialect is tested with owners recorded from the real program. Those marked † follow its source and test data.

            """;

    private final StringBuilder out = new StringBuilder(HEAD);

    @Test
    void theDocumentListsEveryDialect() throws IOException {
        dialects();
        refused();
        Files.writeString(Path.of("target/dialects.md"), out);
        assertThat(Files.readString(Path.of("../docs/dialects.md")))
                .as("to update the document, run: cp cli/target/dialects.md docs/")
                .isEqualTo(out.toString());
        assertThat(HEAD.lines()).allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(120));
    }

    private void dialects() {
        row("dialect", "system", "parameters");
        row("---", "---", "---");
        for (Dialect dialect : Dialects.all()) {
            row(
                    code(dialect.name()) + (dialect.proof() == Dialect.Proof.RUN ? "" : "†"),
                    dialect.system(),
                    dialect.parameters().stream().map(each -> code(each.name())).collect(Collectors.joining(", ")));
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
