package dev.clockwise.cli.status;

import dev.clockwise.server.admin.status.HealthHeadlines;
import dev.clockwise.server.admin.status.JsonFields;
import dev.clockwise.server.admin.status.SuggestedCommands;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * One recommendation, derived from the reports of all routers that serve a fleet.
 *
 * @param cluster the fleet's name at the first of its routers; empty if the advice concerns all fleets
 * @param command the command to run next, or an empty string
 */
record Advice(String cluster, String title, String text, String command) {

    static final String DISAGREEMENT_TITLE = "The routers disagree on the owners of keys.";

    /** The kinds of headlines that are not derived from health problems. Their texts are taken from a router. */
    private static final List<String> NOTICE_KINDS =
            List.of("unserved-keys", "rejections", "suspect", "errors", "hot", "move", "split-without-tag");

    /** Returns the advice for all fleets. {@code failedUrls} are the routers that could not be queried. */
    static List<Advice> of(List<FleetReport> reports, List<String> failedUrls) {
        List<Advice> advice = new ArrayList<>();
        groupByFleet(reports).forEach(fleet -> advice.addAll(ofFleet(fleet, failedUrls.isEmpty())));
        if (!failedUrls.isEmpty()) {
            advice.add(new Advice(
                    "",
                    "Could not query " + String.join(", ", failedUrls) + ".",
                    "That router may reach nodes that the others cannot, so no command that changes a fleet is"
                            + " suggested. If it has stopped, leave it out of --admin.",
                    ""));
        }
        return advice;
    }

    private static List<List<FleetReport>> groupByFleet(List<FleetReport> reports) {
        List<List<FleetReport>> fleets = new ArrayList<>();
        for (FleetReport report : reports) {
            fleets.stream()
                    .filter(fleet ->
                            fleet.stream().anyMatch(other -> other.view().sharesNodeWith(report.view())))
                    .findFirst()
                    .ifPresentOrElse(fleet -> fleet.add(report), () -> fleets.add(new ArrayList<>(List.of(report))));
        }
        return fleets;
    }

    private static List<Advice> ofFleet(List<FleetReport> fleet, boolean allResponded) {
        String name = JsonFields.text(fleet.get(0).fields(), "cluster");
        SuggestedCommands commands =
                new SuggestedCommands(fleet.stream().map(FleetReport::view).toList(), allResponded);
        List<Advice> advice = new ArrayList<>();
        HealthHeadlines.of(commands, Map.of())
                .forEach(headline ->
                        advice.add(new Advice(name, headline.title(), headline.text(), headline.command())));
        if (fleet.stream().anyMatch(report -> report.disagreesWithAny(fleet))
                && fleet.stream().noneMatch(report -> report.view().storeBehind())) {
            advice.add(new Advice(
                    name,
                    DISAGREEMENT_TITLE,
                    "Their clients may miss each other's writes. Unless a change was just published, make all routers follow the store with the latest topology, and then look for stray keys with clockwise audit.",
                    ""));
        }
        // A router suggests canceling a move only if it finds no mover.
        boolean lacksMover = fleet.stream()
                .allMatch(report -> report.headlines("move").stream()
                        .anyMatch(headline ->
                                !JsonFields.text(headline, "command").isEmpty()));
        for (String kind : NOTICE_KINDS) {
            fleet.stream()
                    .flatMap(report -> report.headlines(kind).stream())
                    .findFirst()
                    .ifPresent(headline -> {
                        String command = switch (kind) {
                            case "move" -> lacksMover ? commands.cancelMove() : "";
                            case "unserved-keys" -> commands.canPublish() ? JsonFields.text(headline, "command") : "";
                            default -> "";
                        };
                        advice.add(new Advice(
                                name, JsonFields.text(headline, "title"), JsonFields.text(headline, "text"), command));
                    });
        }
        String unshard = commands.unshard(fleet.stream().flatMap(FleetReport::prefixesToUnshard));
        if (!unshard.isEmpty()) {
            advice.add(new Advice(
                    name,
                    "Commands have combined sharded keys.",
                    "If applications still send them, move those keys to the unsharded node.",
                    unshard));
        }
        return advice;
    }
}
