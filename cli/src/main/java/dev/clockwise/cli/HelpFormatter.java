package dev.clockwise.cli;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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

    /** Width of the name column, which fits the longest subcommand name, its indentation and a gap. */
    private static final int NAME_COLUMN_WIDTH = 14;

    private record CommandGroup(String heading, List<String> commands) {}

    /** The sections of {@code clockwise --help}. Every subcommand must be in exactly one. */
    private static final List<CommandGroup> GROUPS = List.of(
            new CommandGroup("Run and monitor a router", List.of("up", "status", "hot")),
            new CommandGroup("Inspect a placement", List.of("owner", "explain", "balance", "compare", "check")),
            new CommandGroup("Change a topology", List.of("plan", "move", "rebalance", "topology")),
            new CommandGroup("Verify and repair data", List.of("audit", "recover", "accept")),
            new CommandGroup("Migrate from another system", List.of("assess", "import", "diff", "adopt", "dialects")),
            new CommandGroup("Set up", List.of("password", "completion")));

    private HelpFormatter() {}

    /** Configures the help of a command and its subcommands for the given terminal width. */
    static void configure(CommandLine root, int columns) {
        root.setUsageHelpAutoWidth(false);
        root.setUsageHelpWidth(Math.max(MIN_COLUMNS, Math.min(MAX_COLUMNS, columns)));
        Map<String, IHelpSectionRenderer> sections = new LinkedHashMap<>(root.getHelpSectionMap());
        sections.put(UsageMessageSpec.SECTION_KEY_FOOTER, HelpFormatter::renderFooter);
        root.setHelpSectionMap(sections);

        // Set these sections on the root command only; setHelpSectionMap would also apply them to the subcommands.
        Map<String, IHelpSectionRenderer> rootSections = new LinkedHashMap<>(sections);
        rootSections.remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING);
        rootSections.put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, HelpFormatter::renderGroups);
        root.getCommandSpec().usageMessage().sectionMap(rootSections);
    }

    private static String renderGroups(Help help) {
        int summaryWidth = help.commandSpec().usageMessage().width() - NAME_COLUMN_WIDTH;
        StringBuilder text = new StringBuilder();
        for (CommandGroup group : GROUPS) {
            Help.TextTable table = Help.TextTable.forColumns(
                    help.colorScheme(),
                    new Help.Column(NAME_COLUMN_WIDTH, 2, Help.Column.Overflow.SPAN),
                    new Help.Column(summaryWidth, 0, Help.Column.Overflow.WRAP));
            for (String name : group.commands()) {
                Help command = Objects.requireNonNull(help.subcommands().get(name), name);
                String summary = command.commandSpec().usageMessage().description()[0];
                table.addRowValues(
                        help.colorScheme().commandText(name), help.colorScheme().text(summary));
            }
            text.append('\n').append(group.heading()).append(":\n").append(table);
        }
        return text.toString();
    }

    private static String renderFooter(Help help) {
        UsageMessageSpec usage = help.commandSpec().usageMessage();
        StringBuilder text = new StringBuilder();
        for (String line : usage.footer()) {
            if (line.isEmpty() || line.startsWith(" ")) {
                text.append(line).append('\n');
            } else {
                Help.TextTable paragraph = Help.TextTable.forColumnWidths(help.colorScheme(), usage.width());
                paragraph.indentWrappedLines = 0;
                paragraph.addRowValues(line);
                text.append(paragraph);
            }
        }
        return text.toString();
    }
}
