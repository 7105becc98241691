package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that the Markdown tables in the manual are well-formed. */
class DocumentationTablesTest {

    @Test
    void tableRowsAreNotWrappedAcrossLines() throws IOException {
        List<String> rows = new ArrayList<>();
        for (Path page : DocumentationLinksTest.pages()) {
            String withoutCode = Files.readString(page).replaceAll("(?s)```.*?```", "");
            withoutCode
                    .lines()
                    .map(String::strip)
                    .filter(line -> line.startsWith("|") || line.endsWith("|"))
                    .forEach(rows::add);
        }

        assertThat(rows).isNotEmpty();
        assertThat(rows.stream().filter(row -> !row.matches("\\|.+\\|"))).isEmpty();
    }
}
