package dev.clockwise.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

class PanelTableTest {

    private static String render(int columns) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Terminal terminal = new Terminal(
                new StandardInput(InputStream.nullInputStream()),
                new Output(out),
                new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8),
                false,
                false,
                false,
                columns,
                () -> 0,
                (nanoseconds, task) -> () -> {});
        new PanelTable<String>("NAME", name -> name)
                .startPanel()
                .column(">LENGTH", name -> "" + name.length())
                .column("UPPER", name -> name.toUpperCase(Locale.ROOT))
                .startPanel()
                .column(">TWICE", name -> "" + 2 * name.length())
                .print(List.of("ab", "cde"), terminal);
        terminal.out().flush();
        return out.toString(StandardCharsets.UTF_8);
    }

    @Test
    void panelsStandSideBySideWhereTheyFit() {
        assertThat(render(26)).isEqualTo("""
                NAME  LENGTH  UPPER  TWICE
                ab         2  AB         4
                cde        3  CDE        6
                """);
    }

    @Test
    void panelsAreStackedIfTooWide() {
        String stackedPanels = """
                NAME  LENGTH  UPPER
                ab         2  AB
                cde        3  CDE

                NAME  TWICE
                ab        4
                cde       6
                """;
        assertThat(render(25)).isEqualTo(stackedPanels);
        assertThat(render(5)).isEqualTo(stackedPanels);
    }
}
