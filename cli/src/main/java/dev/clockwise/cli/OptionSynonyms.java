package dev.clockwise.cli;

import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;

/** Error messages for options that other tools or other commands have, each with its equivalent. */
final class OptionSynonyms {

    /**
     * Advice for unknown options.
     *
     * @param requiredOption the option that a command must have for the advice to apply
     */
    private record Synonym(List<String> names, String requiredOption, String advice) {}

    private static final List<String> VIRTUAL_NODES = List.of("--vnodes", "--virtual-nodes", "--points");
    private static final List<String> REPLICAS = List.of("--replicas", "--replication-factor", "--copies");

    /** The first entry that applies is used. */
    private static final List<Synonym> SYNONYMS = List.of(
            new Synonym(VIRTUAL_NODES, "--points", "use --points N for the number of virtual nodes"),
            new Synonym(VIRTUAL_NODES, "--placement", "use --placement \"{ type: ring, points: N }\""),
            new Synonym(REPLICAS, "--replicas", "use --replicas N"),
            new Synonym(
                    REPLICAS,
                    "--copies",
                    "use --copies N to show N copies of each key, or clockwise move --replicas N to store them"),
            new Synonym(REPLICAS, "--nodes", "set \"replicas: N\" in a topology file, and pass it with -t"),
            new Synonym(List.of("--algorithm"), "--placement", "use --placement TYPE"));

    private OptionSynonyms() {}

    /** Returns the message for the first of the unrecognized arguments that has an equivalent in {@code command}. */
    static Optional<String> message(CommandSpec command, List<String> unknown) {
        return unknown.stream()
                .map(argument -> argument.split("=", 2)[0])
                .flatMap(name -> SYNONYMS.stream()
                        .filter(synonym ->
                                synonym.names.contains(name) && command.findOption(synonym.requiredOption) != null)
                        .map(synonym -> "unknown option '" + name + "': " + synonym.advice))
                .findFirst();
    }
}
