package dev.clockwise.cli.check;

import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.PlacementRule;
import dev.clockwise.Topology;
import dev.clockwise.placement.ExpectedOwnership;
import dev.clockwise.topology.text.Wording;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Does a dialect hash the ids, while the real clients hash the addresses? Then most keys have another owner. */
final class AddressCheck implements Check {

    /** The attribute that holds the server as another system spells it. */
    private static final String SERVER = "server";

    private static final Pattern SCHEME = Pattern.compile("^[a-z][a-z0-9+.-]*://");
    private static final Pattern HOST_AND_PORT = Pattern.compile("[^\\s/@]+:\\d{1,5}");

    @Override
    public List<Finding> findings(CheckInput input) {
        Topology topology = input.topology();
        PlacementRule rule = topology.rule();
        boolean asks = rule.attributes().contains(SERVER);
        List<Node> spelled = topology.nodes().stream()
                .filter(node -> asks && node.isActive() && hashedInstead(node) != null)
                .toList();
        if (spelled.isEmpty()) {
            return List.of();
        }
        Placement now = input.placement();
        Placement meant = Placement.of(withServers(topology, spelled));
        // An expected movement assumes that a node hashes alike on both sides. Here it does not, so count keys.
        Movement movement =
                now.ownership() instanceof ExpectedOwnership ? Trial.counted(now, meant) : Trial.between(now, meant);
        if (movement.moved().isZero()) {
            return List.of();
        }
        Node first = spelled.get(0);
        String address = String.valueOf(hashedInstead(first));
        return List.of(new Finding(
                FindingName.ADDRESSES_NOT_HASHED,
                rule.type() + " hashes the id of " + Wording.plural(spelled.size(), "node")
                        + ": if clients hash the address, " + Wording.percent(movement.moved())
                        + " of keys have another owner (" + movement.method() + ")",
                movement.moved().toDouble(),
                "0 %: Clockwise and the clients hash the same text",
                "set server: \"" + address + "\" on node " + first.quotedId()
                        + ", and likewise on the others; accept it if clients hash the ids"));
    }

    /** The address that the other system would hash; null if there is no doubt about this node. */
    private static @Nullable String hashedInstead(Node node) {
        String address = node.address();
        if (address == null || node.attribute(SERVER) != null) {
            return null;
        }
        String server = SCHEME.matcher(address).replaceFirst("");
        return HOST_AND_PORT.matcher(server).matches() && !server.equals(node.id()) ? server : null;
    }

    private static Topology withServers(Topology topology, List<Node> spelled) {
        List<Node> nodes = new ArrayList<>(topology.nodes());
        nodes.replaceAll(node -> spelled.contains(node) ? node.withAttribute(SERVER, hashedInstead(node)) : node);
        return Topology.of(topology.rule(), nodes).withReplicas(topology.replicas());
    }
}
