package dev.clockwise.mover.preflight;

import static dev.clockwise.mover.preflight.Finding.Level.RISK;
import static dev.clockwise.mover.preflight.Finding.Level.WARNING;

import dev.clockwise.inspect.Routers;
import dev.clockwise.router.route.Notifications;
import dev.clockwise.topology.text.Wording;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Finds the safeguards of a move that will not work, and the checks that could not be made. It asks no server. */
final class Safeguards {

    private static final int LISTED = 3;
    private static final List<String> INFO_FIELDS =
            List.of("used_memory", "maxmemory", "maxmemory_policy", "aof_enabled", "connected_slaves");

    private final List<Finding> findings = new ArrayList<>();

    private Safeguards() {}

    static List<Finding> check(List<Survey> sources, List<Survey> targets, boolean replicated) {
        Safeguards checks = new Safeguards();
        Stream.concat(sources.stream(), targets.stream()).distinct().forEach(server -> {
            checks.unknowns(server, replicated);
            checks.notifications(server);
            checks.unblock(server);
        });
        if (replicated) { // such a move saves nothing, and ReplicaChecks judges the routers
            return checks.findings;
        }
        if (sources.stream().anyMatch(Survey::maySave)) {
            targets.forEach(checks::snapshot);
        }
        checks.storeRights(
                sources.stream().flatMap(source -> source.routers().stream()).toList());
        return checks.findings;
    }

    private void unknowns(Survey server, boolean replicated) {
        if (!server.rights().known()) {
            unchecked(server + " refuses MULTI, so its rights are unknown: allow +multi +discard");
        }
        if (server.saves() == null && !replicated) {
            unchecked(
                    server
                            + " refuses CONFIG GET, so the move assumes that it saves to disk: allow +config|get; for a cache add --no-save, or a snapshot may bring old values back");
        }
        List<String> hidden =
                INFO_FIELDS.stream().filter(field -> !server.info().has(field)).toList();
        if (!hidden.isEmpty()) {
            unchecked(server + " leaves " + String.join(", ", hidden) + " out of INFO: check these settings yourself");
        }
    }

    private void notifications(Survey server) {
        if (!server.rights().mayAnnounce() && server.number("pubsub_channels") + server.number("pubsub_patterns") > 0) {
            findings.add(new Finding(
                    WARNING,
                    "notifications",
                    server
                            + " has subscribers and forbids the channel of the switch, so keyspace notifications at the switch may be lost or"
                            + " false: allow +publish +subscribe &" + Notifications.SWITCH_CHANNEL));
        }
    }

    private void unblock(Survey server) {
        if (!server.rights().mayUnblock()) {
            findings.add(new Finding(
                    RISK,
                    "rights",
                    server
                            + " forbids CLIENT UNBLOCK, so a blocking command on a moving key fails and may lose the element"
                            + " that it pops: allow +client|unblock, or stop such clients during the move"));
        }
    }

    private void snapshot(Survey target) {
        if (target.number("aof_enabled") == 1 || !target.maySave()) {
            return;
        }
        String loss = ", so a crash after the move may lose the keys: ";
        if (!target.rights().maySave()) {
            findings.add(new Finding(
                    RISK,
                    "persistence",
                    target + " forbids BGSAVE" + loss + "allow +bgsave, set appendonly, or add --no-save"));
        } else if (target.text("rdb_last_bgsave_status").equals("err")) {
            findings.add(new Finding(
                    RISK,
                    "persistence",
                    target + " failed at its last BGSAVE" + loss + "see its log and its disk, or add --no-save"));
        }
    }

    /** If the mover dies in the hold, a router must end the move. One that may write to the store is enough. */
    private void storeRights(List<Routers.Seen> routers) {
        if (routers.isEmpty() || routers.stream().anyMatch(router -> Objects.equals(router.writesStore(), true))) {
            return;
        }
        String names =
                Wording.list(routers.stream().map(Routers.Seen::name).distinct().toList(), LISTED);
        String outage = "if the mover dies in the hold, the moving keys are blocked until you run move --cancel";
        if (routers.stream().anyMatch(router -> router.writesStore() == null)) {
            unchecked("it is unknown whether a router may write the topology (" + names + "): if none may, and "
                    + outage);
        } else {
            findings.add(new Finding(
                    WARNING,
                    "store",
                    "no router may write the topology (" + names + "), so " + outage
                            + ": give them write access, as docs/agreement.md shows"));
        }
    }

    private void unchecked(String text) {
        findings.add(new Finding(WARNING, "unchecked", text));
    }
}
