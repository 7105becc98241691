package dev.clockwise.cli.status;

import dev.clockwise.server.admin.status.FleetStatus;
import dev.clockwise.server.admin.status.Headline;
import dev.clockwise.server.admin.status.SuggestedCommands;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Combines the headlines of a fleet's routers. Each appears once, and keeps a command that changes the fleet only if every
 * router suggests it.
 */
final class CombinedAdvice {

    /** These titles have a figure that each router samples by itself. */
    private static final Set<String> KINDS_WITH_VARYING_TITLE = Set.of("hot", "unserved-keys", "move");

    private record Reported(FleetReport router, Headline headline) {}

    private final String name;

    /** The routers' reports, worst first. */
    private final List<FleetReport> fleet;

    /** Whether every router has responded, can use the store, and serves the same version. */
    private final boolean canPublish;

    CombinedAdvice(List<FleetReport> reports, boolean allResponded) {
        FleetStatus first = reports.get(0).status();
        name = first.cluster();
        fleet = reports.stream()
                .sorted(Comparator.comparingDouble(
                                (FleetReport report) -> report.status().health().readableShare())
                        .thenComparingDouble(report -> report.status().health().writableShare()))
                .toList();
        canPublish = allResponded
                && reports.stream()
                        .map(FleetReport::status)
                        .allMatch(status -> status.canUseStore() && status.version() == first.version());
    }

    List<Advice> toList() {
        RouterComparison comparison = new RouterComparison(name, fleet);
        Map<String, List<Reported>> byTopic = new LinkedHashMap<>();
        for (FleetReport router : fleet) {
            router.status().headlines().stream()
                    .filter(headline ->
                            headline.level() != Headline.Level.WELL && !comparison.contradicts(router, headline))
                    .forEach(headline -> byTopic.computeIfAbsent(topicOf(headline), topic -> new ArrayList<>())
                            .add(new Reported(router, headline)));
        }
        return Stream.of(comparison.findings(), byTopic.values().stream().map(this::combine), unshard().stream())
                .flatMap(Function.identity())
                .toList();
    }

    private static String topicOf(Headline headline) {
        return KINDS_WITH_VARYING_TITLE.contains(headline.kind()) ? headline.kind() : headline.title();
    }

    private Advice combine(List<Reported> sameTopic) {
        List<Reported> reports = sameTopic.stream()
                .sorted(Comparator.comparing(report -> report.headline().level()))
                .toList();
        List<Headline.Advice> remedies =
                reports.stream().map(report -> remedyOf(report.headline())).toList();
        boolean isUnanimous = reports.size() == fleet.size();
        boolean mayChangeFleet = canPublish
                && isUnanimous
                && remedies.stream().noneMatch(remedy -> remedy.command().isEmpty());
        String command = remedies.stream()
                .map(Headline.Advice::command)
                .filter(suggested -> mayChangeFleet || SuggestedCommands.needsNoAgreement(suggested))
                .findFirst()
                .orElse("");
        String source = isUnanimous
                ? ""
                : " Reported by " + FleetReport.listUrls(reports.stream().map(Reported::router)) + ".";
        return new Advice(
                name, reports.get(0).headline().title(), remedies.get(0).text() + source, command);
    }

    private Headline.Advice remedyOf(Headline headline) {
        long queried = fleet.stream().map(FleetReport::adminUrl).distinct().count();
        boolean allQueried = fleet.stream()
                .map(report -> report.status().routers().size())
                .allMatch(connected -> connected > 0 && connected <= queried);
        return allQueried && headline.ifAllRoutersAgree() != null
                ? headline.ifAllRoutersAgree()
                : new Headline.Advice(headline.text(), headline.command());
    }

    /** Each router knows only its own rejections, but one move should unshard the prefixes of all. */
    private Optional<Advice> unshard() {
        List<String> commands = fleet.stream()
                .map(router -> new SuggestedCommands(router.status())
                        .unshard(
                                fleet.stream().flatMap(report -> report.status().prefixesToUnshard())))
                .toList();
        return !canPublish || commands.contains("")
                ? Optional.empty()
                : Optional.of(new Advice(
                        name,
                        "Commands have combined sharded keys.",
                        "If applications still send them, move those keys to the unsharded node.",
                        commands.get(0)));
    }
}
