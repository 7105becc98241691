package dev.clockwise.router.cluster;

import dev.clockwise.Node;
import dev.clockwise.Position;
import dev.clockwise.Topology;
import dev.clockwise.placement.SlotTableRule;
import dev.clockwise.router.node.Failure;
import dev.clockwise.router.node.NodeAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The cluster as one node sees it: its reply to {@code CLUSTER NODES}. Immutable.
 *
 * @param self the node that was asked
 * @param members all nodes, also that one
 * @param open the slots that it migrates or imports key by key. No other node reports them
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public record ClusterView(
        ClusterMember self, List<ClusterMember> members, List<OpenSlot> open, EndpointType endpointType) {

    /** How many slots a cluster has. */
    public static final int SLOTS = 16_384;

    private static final Pattern LINE = Pattern.compile(
            "(?<id>[0-9a-f]{40}) (?<ip>[^ @]*):(?<port>\\d{1,5})@(?<bus>\\d{1,5})"
                    + "(?:,(?<hostname>[^ ,]*)\\S*)? (?<flags>\\S+) (?<primary>\\S+) \\d+ \\d+ (?<epoch>\\d{1,18}) \\S+(?<slots>.*)");
    private static final Pattern SLOT = Pattern.compile("\\[(\\d{1,5})-([<>])-(\\w+)]|(\\d{1,5})(?:-(\\d{1,5}))?");

    /** A slot that is on its way from or to the node with the id {@code peerId}. */
    public record OpenSlot(int slot, boolean importing, String peerId) {}

    /** Parses the reply of a cluster whose endpoint type is not known. */
    public static ClusterView parse(String reply, NodeAddress asked) {
        return parse(reply, asked, EndpointType.fallback(asked));
    }

    /**
     * Parses the reply of the node at {@code asked}.
     *
     * @throws IllegalArgumentException if it is no such reply
     */
    static ClusterView parse(String reply, NodeAddress asked, EndpointType endpointType) {
        List<ClusterMember> members = new ArrayList<>();
        List<OpenSlot> open = new ArrayList<>();
        for (String text : reply.lines().filter(line -> !line.isBlank()).toList()) {
            Matcher line = LINE.matcher(text);
            if (!line.matches()) {
                throw new IllegalArgumentException("CLUSTER NODES has an unknown line: " + Failure.shown(text));
            }
            members.add(member(line, asked, endpointType, open));
        }
        ClusterMember self = members.stream()
                .filter(member -> member.flags().contains("myself"))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("CLUSTER NODES does not name the node itself"));
        return new ClusterView(self, List.copyOf(members), List.copyOf(open), endpointType);
    }

    private static ClusterMember member(
            Matcher line, NodeAddress asked, EndpointType endpointType, List<OpenSlot> open) {
        List<ClusterMember.Range> slots = new ArrayList<>();
        for (Matcher slot = SLOT.matcher(line.group("slots")); slot.find(); ) {
            if (slot.group(1) != null) {
                open.add(new OpenSlot(
                        Integer.parseInt(slot.group(1)), slot.group(2).equals("<"), slot.group(3)));
            } else {
                int first = Integer.parseInt(slot.group(4));
                slots.add(new ClusterMember.Range(
                        first, slot.group(5) == null ? first : Integer.parseInt(slot.group(5))));
            }
        }
        String ip = line.group("ip");
        String hostname = line.group("hostname") == null ? "" : line.group("hostname");

        int port = Integer.parseInt(line.group("port"));
        String server = port == 0 || line.group("flags").contains("noaddr")
                ? ClusterMember.NO_ADDRESS_PREFIX + line.group("id").substring(0, 8)
                : new NodeAddress(endpointType.host(ip, hostname, asked), port, false, null, null).toString();
        return new ClusterMember(
                line.group("id"),
                server,
                ip,
                hostname,
                port,
                Integer.parseInt(line.group("bus")),
                Set.copyOf(List.of(line.group("flags").split(",", -1))),
                line.group("primary").equals("-") ? "" : line.group("primary"),
                Long.parseLong(line.group("epoch")),
                List.copyOf(slots));
    }

    /** The member with the cluster's own id. */
    public Optional<ClusterMember> withId(String id) {
        return members.stream().filter(member -> member.id().equals(id)).findFirst();
    }

    /** Returns the owners of slots, even without an address, and the primaries without slots that are not suspected. */
    public List<ClusterMember> primaries() {
        return members.stream()
                .filter(member -> !member.slots().isEmpty() || (member.isPrimary() && !member.isSuspected()))
                .toList();
    }

    /** Returns the members that own slots. */
    public List<ClusterMember> owners() {
        return members.stream().filter(member -> !member.slots().isEmpty()).toList();
    }

    /**
     * Returns whether another view can follow this one in the same cluster: it lists most of the live owners by node id, or has
     * only forgotten some. One shared id proves nothing, because a node keeps its id when it leaves for another cluster.
     */
    boolean isContinuedBy(ClusterView other) {
        Set<String> ids = other.members.stream().map(ClusterMember::id).collect(Collectors.toSet());
        List<ClusterMember> live = owners().stream()
                .filter(owner -> owner.hasAddress() && !owner.isSuspected())
                .toList();
        List<ClusterMember> voters = live.isEmpty() ? owners() : live;
        boolean listsMost =
                2 * voters.stream().filter(owner -> ids.contains(owner.id())).count() > voters.size();
        return !other.owners().isEmpty()
                && (listsMost || other.owners().stream().allMatch(this::hasSameSlotsAt));
    }

    private boolean hasSameSlotsAt(ClusterMember owner) {
        return withId(owner.id())
                .filter(known -> known.slots().equals(owner.slots()))
                .isPresent();
    }

    /** The highest config epoch. It rises with each failover. */
    public long epoch() {
        return members.stream().mapToLong(ClusterMember::epoch).max().orElse(0);
    }

    /** The {@link #primaries} with their slots. One without slots has weight 0, all others have weight 1. */
    public Topology topology(ClusterAddress address) {
        List<Node> nodes = new ArrayList<>();
        for (ClusterMember member : primaries()) {
            List<Position> slots = member.slots().stream()
                    .flatMap(range ->
                            IntStream.rangeClosed(range.first(), range.last()).mapToObj(Position::of))
                    .toList();
            // A server that was replaced by an empty one is listed under two ids until the old one is forgotten.
            boolean shadowed = slots.isEmpty()
                    && primaries().stream()
                            .anyMatch(other -> other.server().equals(member.server()) && !other.equals(member));
            if (!shadowed) {
                nodes.add(address.node(member.server()).withPoints(slots).withWeight(slots.isEmpty() ? 0 : 1));
            }
        }
        return Topology.of(SlotTableRule.REDIS_CLUSTER, nodes);
    }
}
