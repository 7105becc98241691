package dev.clockwise.cli.check;

import dev.clockwise.cli.options.SyncState;
import dev.clockwise.topology.document.Replication;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.text.Wording;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The replication section of a document. Unlike a {@link Check}, it needs more than the topology. Stateless. */
final class ReplicationCheck {

    private static final int LISTED = 5;

    private ReplicationCheck() {}

    static List<Finding> findings(Revision revision, String options) {
        List<Finding> findings = new ArrayList<>();
        revision.replication()
                .filter(section ->
                        !section.notInSync().isEmpty() || !section.outages().isEmpty())
                .ifPresent(section -> findings.add(notInSync(revision, section, options)));
        if (!revision.replicationFits()) {
            findings.add(new Finding(
                    FindingName.REPLICATION_MISFIT,
                    SyncState.MISFIT,
                    null,
                    "only a move changes a replicated topology",
                    SyncState.MISFIT_REMEDY));
        }
        return findings;
    }

    private static Finding notInSync(Revision revision, Replication section, String options) {
        List<String> nodes = section.notInSync().stream()
                .map(member -> Wording.quoted(member.id()) + " (" + SyncState.of(member) + ")")
                .toList();
        Optional<SyncState.Unavailable> unavailable = SyncState.unavailable(revision);
        String found = nodes.isEmpty()
                ? "all nodes have rejoined after a loss"
                : Wording.plural(nodes.size(), "node is", "nodes are") + " not in sync: " + Wording.list(nodes, LISTED);
        return new Finding(
                FindingName.NOT_IN_SYNC,
                found + unavailable.map(keys -> "; " + keys.problem()).orElse(""),
                nodes.size(),
                "none; a key needs one of its " + (section.tolerated() + 1) + " nodes in sync",
                unavailable
                        .map(keys -> keys.remedy(" " + options))
                        .orElse("start its server, and routers refill it; if it is gone for good, use clockwise move "
                                + options + " with --replace or --remove"));
    }

    /** What is worth knowing, but is no finding. */
    static List<String> hints(Revision revision, String options) {
        int replicas = revision.topology().replicas();
        boolean redis = revision.topology().nodes().stream()
                .anyMatch(node -> String.valueOf(node.address()).matches("(?i)rediss?(-sentinel)?://.*|embedded"));
        return replicas > 1 && redis && revision.replication().isEmpty()
                ? List.of("replicas: " + replicas
                        + " is set, but routers store each key on one node until you run clockwise move " + options
                        + " --replicas " + replicas)
                : List.of();
    }
}
