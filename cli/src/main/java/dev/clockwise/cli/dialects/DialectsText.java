package dev.clockwise.cli.dialects;

import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.dialect.Dialect;
import dev.clockwise.dialect.Dialect.Attribute;
import dev.clockwise.dialect.Dialect.Parameter;
import dev.clockwise.dialect.Dialects;
import dev.clockwise.topology.document.TopologyDocument;
import java.util.Optional;

/** Dialects for people. */
final class DialectsText {

    private DialectsText() {}

    /** All of them, then the rules that are none. */
    static void list(Terminal terminal) {
        for (Dialect dialect : Dialects.all()) {
            head(dialect, terminal);
            terminal.line();
        }
        terminal.line(Styled.bold("Not offered"));
        for (Dialects.Refused refused : Dialects.refused()) {
            terminal.line("  " + refused.system());
            terminal.line("    " + refused.reason());
        }
    }

    /** One of them, with all its parameters. */
    static void show(Dialect dialect, Terminal terminal) {
        head(dialect, terminal);
        terminal.line();
        terminal.line(Styled.bold(dialect.parameters().isEmpty() ? "No parameters" : "Parameters"));
        for (Parameter parameter : dialect.parameters()) {
            terminal.line("  " + parameter.name() + ": " + parameter.words());
            terminal.line("    " + values(parameter));
        }
        Optional<String> points = TopologyDocument.pointField(dialect.rule());
        boolean none = dialect.attributes().isEmpty() && points.isEmpty();
        terminal.line();
        terminal.line(Styled.bold(none ? "Nothing is asked of nodes but id and weight" : "Fields of a node"));
        points.ifPresent(
                field -> terminal.line("  " + field + (isRequired(field) ? " (required): " : ": ") + points(field)));
        for (Attribute attribute : dialect.attributes()) {
            terminal.line(
                    "  " + attribute.name() + (attribute.required() ? " (required): " : ": ") + attribute.words());
        }
        terminal.line();
        terminal.line("In a document: placement: { dialect: " + dialect.name() + " }");
    }

    private static void head(Dialect dialect, Terminal terminal) {
        terminal.line(Styled.bold(dialect.name()));
        terminal.line("  system  " + dialect.system());
        terminal.line("  places  " + dialect.words());
        terminal.line("  proof   " + dialect.proof());
    }

    /** The values of a parameter, and the one that it has where it is left out. */
    static String values(Parameter parameter) {
        if (!parameter.choices().isEmpty()) {
            return "one of " + String.join(", ", parameter.choices())
                    + (parameter.standard().isEmpty()
                            ? ", or left out"
                            : "; " + parameter.standard() + " where it is left out");
        }
        return parameter.isNumber()
                ? "an integer from 1; " + parameter.standard() + " where it is left out"
                : "a text; empty where it is left out";
    }

    /** Whether each active node must have the field that names its points. */
    static boolean isRequired(String field) {
        return field.equals("tokens");
    }

    /** What nodes write in the field that names their points. */
    static String points(String field) {
        return isRequired(field)
                ? "the node's tokens as the system prints them, separated by commas"
                : "the numbers that the node has, as in 0-90,181";
    }
}
