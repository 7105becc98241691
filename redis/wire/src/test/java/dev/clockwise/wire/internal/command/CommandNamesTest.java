package dev.clockwise.wire.internal.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Keeps the knowledge about single commands in the command table. */
class CommandNamesTest {

    private static final String NAME = "(\\w+\\.)*(spec|spec\\(\\))\\s*\\.name\\(\\)";

    /** Matches a spec's name that is compared, looked up, or kept in a variable for that. */
    private static final Pattern COMPARISON =
            Pattern.compile(NAME + "\\s*\\.(equals|startsWith|endsWith|contains|matches)"
                    + "|(switch |equals|contains|matcher)\\(" + NAME + "|String \\w+ = " + NAME + ";");

    /** Compares names with the deny list of a listener, which users write. */
    private static final String DENY_LIST = "Compatibility.java";

    private final Collection<CommandSpec> specs = CommandTable.redis7().specs();

    @ParameterizedTest
    @ValueSource(strings = {"../router", "../inspect", "../mover", "../server", "../../cli"})
    void noOtherModuleComparesCommandNames(String module) throws IOException {
        List<Path> sources;
        try (Stream<Path> files = Files.walk(Path.of(module, "src/main/java"))) {
            sources = files.filter(file -> Files.isRegularFile(file) && !file.endsWith(DENY_LIST))
                    .toList();
        }
        List<String> comparisons = new ArrayList<>();
        for (Path source : sources) {
            COMPARISON
                    .matcher(Files.readString(source))
                    .results()
                    .forEach(match -> comparisons.add(source.getFileName() + ": " + match.group()));
        }

        assertThat(sources).isNotEmpty();
        assertThat(comparisons).as("use CommandSpec.id() or CommandSpec.has()").isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "spec.name().equals(\"get\")",
                "switch (command.spec().name()) {",
                "READS.contains(spec.name())",
                "String name = command.spec().name();"
            })
    void comparisonIsRecognized(String code) {
        assertThat(code).containsPattern(COMPARISON);
    }

    @Test
    void everyIdBelongsToACommand() {
        assertThat(Stream.of(CommandId.values()).filter(id -> specs.stream().noneMatch(spec -> spec.id() == id)))
                .as("the commands of modules and of later Redis versions")
                .containsExactly(CommandId.CLIENT_SETINFO, CommandId.TS_CREATERULE);
    }

    @Test
    void everyNameInATraitIsACommand() {
        assertThat(Stream.of(CommandTrait.values())
                        .flatMap(trait -> trait.names().stream())
                        .filter(name ->
                                !name.contains("*") && CommandTable.redis7().find(name) == null))
                .as("the commands of modules and of later Redis versions")
                .containsExactlyInAnyOrder(
                        ("client|setinfo client|capa client|maint_notifications json.mget json.mset ts.madd hgetdel"
                                        + " hgetex hsetex hexpire hpexpire hexpireat hpexpireat hpersist")
                                .split(" ", -1));
    }

    @Test
    void wildcardMatchesTheStartOrEndOfAName() {
        assertThat(CommandTrait.of("object|later")).containsExactly(CommandTrait.INSPECTS_KEY);
        assertThat(CommandTrait.of("sdiffstore")).containsExactly(CommandTrait.ADDS_NO_ELEMENTS);
        assertThat(CommandTrait.of("object")).isEmpty();
    }
}
