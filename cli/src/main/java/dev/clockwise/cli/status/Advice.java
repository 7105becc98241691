package dev.clockwise.cli.status;

import java.util.ArrayList;
import java.util.List;

/**
 * One recommendation, for all routers that serve a fleet.
 *
 * @param cluster the fleet's name at the first of its routers; empty if the advice concerns all fleets
 * @param command the command to run next, or an empty string
 */
record Advice(String cluster, String title, String text, String command) {

    /** Returns the advice for all fleets. {@code failedUrls} are the routers that could not be queried. */
    static List<Advice> of(List<FleetReport> reports, List<String> failedUrls) {
        List<Advice> advice = new ArrayList<>();
        groupByFleet(reports).forEach(fleet -> advice.addAll(new CombinedAdvice(fleet, failedUrls.isEmpty()).toList()));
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
                    .filter(fleet -> fleet.stream().anyMatch(other -> other.sharesNodeWith(report)))
                    .findFirst()
                    .ifPresentOrElse(fleet -> fleet.add(report), () -> fleets.add(new ArrayList<>(List.of(report))));
        }
        return fleets;
    }
}
