package dev.clockwise.cli;

import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * Formats {@code --help} output. Paragraphs are word-wrapped; indented example commands are not, so they can be copied.
 */
final class HelpFormatter {

    private static final int MAX_COLUMNS = 100;
    private static final int MIN_COLUMNS = 55; // picocli's minimum width

    private HelpFormatter() {}

    /** Configures the help of a command and its subcommands for the given terminal width. */
    static void configure(CommandLine root, int columns) {
        root.setUsageHelpAutoWidth(false);
        root.setUsageHelpWidth(Math.max(MIN_COLUMNS, Math.min(MAX_COLUMNS, columns)));
        Map<String, IHelpSectionRenderer> sections = new LinkedHashMap<>(root.getHelpSectionMap());
        sections.put(UsageMessageSpec.SECTION_KEY_FOOTER, HelpFormatter::renderFooter);
        root.setHelpSectionMap(sections);
    }

    private static String renderFooter(Help help) {
        UsageMessageSpec usage = help.commandSpec().usageMessage();
        StringBuilder text = new StringBuilder();
        for (String line : usage.footer()) {
            text.append(line.startsWith(" ") ? line : wrap(line, usage.width())).append('\n');
        }
        return text.toString();
    }

    /** Word-wraps a paragraph to lines shorter than {@code columns}, matching picocli's own wrapping. */
    private static String wrap(String paragraph, int columns) {
        StringBuilder text = new StringBuilder();
        int lineLength = 0;
        for (String word : paragraph.split(" ", -1)) {
            boolean fits = lineLength + 1 + word.length() < columns;
            if (lineLength > 0) {
                text.append(fits ? ' ' : '\n');
            }
            lineLength = lineLength > 0 && fits ? lineLength + 1 + word.length() : word.length();
            text.append(word);
        }
        return text.toString();
    }
}
