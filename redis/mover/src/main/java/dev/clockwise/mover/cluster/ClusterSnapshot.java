package dev.clockwise.mover.cluster;

import static java.util.Objects.requireNonNull;

import dev.clockwise.Node;
import dev.clockwise.Position;
import dev.clockwise.Topology;
import dev.clockwise.placement.SlotTableRule;
import dev.clockwise.router.cluster.ClusterMember;
import dev.clockwise.router.cluster.ClusterView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** What all nodes of a cluster say at about one time. A slot belongs to the node that claims it for itself. Immutable. */
public final class ClusterSnapshot {
    private final List<ClusterMember> members;
    private final Map<String, ClusterView> answers;
    private final Map<String, String> silent;
    private final List<ClusterView> views;
    private final @Nullable ClusterMember[] owners = new ClusterMember[ClusterView.SLOTS];
    private final Set<String> problems = new LinkedHashSet<>();

    /** {@code answers} and {@code silent} have the view of each server that was asked, or why there is none. */
    ClusterSnapshot(List<ClusterMember> members, Map<String, ClusterView> answers, Map<String, String> silent) {
        this.members = members;
        this.answers = answers;
        this.silent = silent;
        List<ClusterView> found = new ArrayList<>();
        List<ClusterMember> unheard = new ArrayList<>();
        for (ClusterMember member : members) {
            ClusterView view = answers.get(member.server());
            if (view != null && view.self().id().equals(member.id())) {
                found.add(view);
                claim(view.self());
            } else {
                unheard.add(member);
            }
        }
        for (ClusterMember member : unheard) {
            // A node that imports a slot does not hear of its new owner. So its view may still name a replaced primary.
            if (slotsOf(member)
                    .anyMatch(slot -> owners[slot] == null || owner(slot).epoch() <= member.epoch())) {
                problems.add(member.server() + " owns slots, and cannot be asked: " + whySilent(member.server()));
                claim(member);
            }
        }
        found.sort(Comparator.comparing(view -> view.self().server()));
        views = List.copyOf(found);
        List<Integer> uncovered = slots(slot -> owners[slot] == null);
        if (!uncovered.isEmpty()) {
            problems.add("no node claims the slots " + SlotTransfer.text(uncovered));
        }
    }

    private void claim(ClusterMember member) {
        slotsOf(member).forEach(slot -> {
            ClusterMember other = owners[slot];
            if (other != null) {
                problems.add(other.server() + " and " + member.server() + " claim the same slots");
            }
            owners[slot] = other != null && other.epoch() > member.epoch() ? other : member;
        });
    }

    private static IntStream slotsOf(ClusterMember member) {
        return member.slots().stream().flatMapToInt(range -> IntStream.rangeClosed(range.first(), range.last()));
    }

    private static List<Integer> slots(IntPredicate chosen) {
        return IntStream.range(0, ClusterView.SLOTS).filter(chosen).boxed().toList();
    }

    /** Why not each slot has exactly one owner that answers. */
    public List<String> problems() {
        return List.copyOf(problems);
    }

    /** The slots that no node claims, or only one that does not answer. */
    public List<Integer> uncovered() {
        Set<String> serving = primaries().stream().map(ClusterMember::id).collect(Collectors.toSet());
        return slots(
                slot -> owners[slot] == null || !serving.contains(owner(slot).id()));
    }

    /** The servers that name another owner for some slot than the one that claims it. */
    public List<String> disagreeing() {
        return views.stream()
                .filter(view -> !agrees(view))
                .map(view -> view.self().server())
                .toList();
    }

    private boolean agrees(ClusterView view) {
        @Nullable String[] ids = new String[ClusterView.SLOTS];
        view.members().forEach(member -> slotsOf(member).forEach(slot -> ids[slot] = member.id()));
        return slots(slot -> !Objects.equals(
                        ids[slot], owners[slot] == null ? null : owner(slot).id()))
                .isEmpty();
    }

    /** The slots that some primary migrates or imports key by key, in order. */
    public List<Integer> open() {
        return views.stream()
                .filter(view -> view.self().isPrimary())
                .flatMap(view -> view.open().stream())
                .map(ClusterView.OpenSlot::slot)
                .distinct()
                .sorted()
                .toList();
    }

    /** The servers that own slots. */
    public List<String> owners() {
        return primaries().stream()
                .filter(primary -> primary.slotCount() > 0)
                .map(ClusterMember::server)
                .toList();
    }

    /** The replicas of a primary that answer. */
    public List<String> replicasOf(String server) {
        String id = answerOf(server).map(view -> view.self().id()).orElse("-");
        return views.stream()
                .map(ClusterView::self)
                .filter(member -> member.primaryId().equals(id))
                .map(ClusterMember::server)
                .toList();
    }

    /** The views of the members that answer. */
    List<ClusterView> views() {
        return views;
    }

    /** The primaries that answer, as each describes itself. */
    List<ClusterMember> primaries() {
        return views.stream()
                .map(ClusterView::self)
                .filter(ClusterMember::isPrimary)
                .toList();
    }

    /** The owner of a slot that has one. */
    ClusterMember owner(int slot) {
        return requireNonNull(owners[slot]);
    }

    /** The view of a server that was asked and has answered. It need not be a member. */
    Optional<ClusterView> answerOf(String server) {
        return Optional.ofNullable(answers.get(server))
                .or(() -> views.stream()
                        .filter(view -> view.self().server().equals(server))
                        .findFirst());
    }

    String whySilent(String server) {
        return silent.getOrDefault(server, server + " has failed, or another server has its address");
    }

    /** The member that answers at an address, which may be spelled in another way than the cluster does. */
    Optional<ClusterMember> member(String server) {
        return answerOf(server).flatMap(view -> withId(view.self().id()));
    }

    /** The member with an id, as it describes itself. */
    Optional<ClusterMember> withId(String id) {
        return views.stream()
                .map(ClusterView::self)
                .filter(member -> member.id().equals(id))
                .findFirst();
    }

    /** Whether a server that has answered knows a member other than itself. */
    boolean knowsMembers(ClusterView view) {
        return members.stream()
                .anyMatch(member -> !member.id().equals(view.self().id())
                        && view.withId(member.id()).isPresent());
    }

    /** The primaries with their slots, and without addresses. Those that own slots have weight 1, the others 0. */
    Topology topology() {
        return Topology.of(
                SlotTableRule.REDIS_CLUSTER,
                primaries().stream()
                        .map(primary -> Node.of(primary.server())
                                .withPoints(
                                        slotsOf(primary).mapToObj(Position::of).toList())
                                .withWeight(primary.slots().isEmpty() ? 0 : 1))
                        .toList());
    }
}
