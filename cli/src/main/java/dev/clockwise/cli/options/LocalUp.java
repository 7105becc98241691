package dev.clockwise.cli.options;

import dev.clockwise.cli.files.PrivateFolders;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.local.Watchdog;
import dev.clockwise.server.admin.Admin;
import dev.clockwise.topology.text.Wording;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One cluster that a {@code clockwise up} of this user serves on this machine. Verbs use it when {@code -t} or {@code --admin}
 * is left out. Each {@code up} registers in a private temporary folder, which is removed when the process ends in any way.
 *
 * @param admin the URL of the admin; empty if it is off
 * @param topology the name of the topology, with its login; empty for nodes given inline
 */
public record LocalUp(String admin, String topology) {

    private static final String FOLDER_PREFIX = "clockwise-router-";
    private static final String FILE = "serves";
    private static final String SEPARATOR = "\0";
    private static final Pattern RELATIVE_FILE_OPTION =
            Pattern.compile("(?<=[?&](?:ca|identity|password-file)=)(?!/|%2[fF])(?=[^@]*$)");

    /** Registers this process until the result is closed. Returns null if there is no writable temporary folder. */
    public static @Nullable Watchdog register(@Nullable Admin admin, List<String> topologies) {
        String url = admin == null ? "" : admin.pageUrl().replaceFirst("/$", "");
        try {
            Watchdog watchdog = Watchdog.ofFolder(FOLDER_PREFIX);
            Files.writeString(
                    watchdog.folder().resolve(FILE),
                    topologies.stream()
                            .map(LocalUp::absolute)
                            .collect(Collectors.joining(SEPARATOR, url + SEPARATOR, "")));
            return watchdog;
        } catch (IOException e) {
            return null;
        }
    }

    /** Makes the files in a name independent of the working directory. */
    private static String absolute(String topology) {
        Path file = new TopologyName(topology).file();
        if (file != null) {
            return topology.isEmpty() ? "" : file.toAbsolutePath().normalize().toString();
        }
        String directory = URLEncoder.encode(Path.of("").toAbsolutePath() + "/", StandardCharsets.UTF_8)
                .replace("+", "%20");
        return RELATIVE_FILE_OPTION.matcher(topology).replaceAll(directory);
    }

    private static List<LocalUp> running() {
        return PrivateFolders.read(FOLDER_PREFIX, FILE).values().stream()
                .map(text -> List.of(text.split(SEPARATOR, -1)))
                .flatMap(fields -> fields.stream().skip(1).map(topology -> new LocalUp(fields.get(0), topology)))
                .toList();
    }

    /** Returns the one topology that local routers serve, and names it on standard error. */
    public static Optional<TopologyName> findTopology(Terminal terminal) {
        List<TopologyName> served = running().stream()
                .map(LocalUp::topology)
                .filter(name -> !name.isEmpty())
                .distinct()
                .sorted()
                .map(TopologyName::new)
                .toList();
        if (served.size() > 1) {
            throw new Fault("clockwise up serves several topologies here ("
                    + Wording.list(served.stream().map(TopologyName::toString).toList(), 5) + "): name one with -t");
        }
        served.forEach(name -> terminal.report("using " + name + ", which clockwise up serves"));
        return served.stream().findFirst();
    }

    /** Returns the admins of the local routers, grouped by the topologies that they serve. */
    public static List<List<String>> findAdmins() {
        return running().stream()
                .filter(up -> !up.admin.isEmpty())
                .sorted(Comparator.comparing(LocalUp::admin))
                .collect(Collectors.groupingBy(
                        up -> up.topology.isEmpty() ? up.admin : up.topology,
                        LinkedHashMap::new,
                        Collectors.mapping(LocalUp::admin, Collectors.toList())))
                .values()
                .stream()
                .distinct()
                .toList();
    }
}
