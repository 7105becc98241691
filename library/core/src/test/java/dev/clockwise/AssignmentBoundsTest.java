package dev.clockwise;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Assignment.Item;
import dev.clockwise.testkit.Property;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/** Checks the promises of {@code specs/formats/sizes-and-groups.md} on random workloads. */
class AssignmentBoundsTest {

    @Test
    void groupsAreSpreadOverZonesAndThenWorkers() {
        checkResults("groups are spread", (workload, assignment) -> {
            assertThat(assignment.count()).isEqualTo(workload.items().size());
            assertThat(assignment.owners().values())
                    .isSubsetOf(workload.activeWorkers().stream().map(Node::id).toList());
            workload.itemsByGroup()
                    .values()
                    .forEach(group -> assertSpread(new Workload(group, workload.workers()), assignment));
        });
    }

    @Test
    void loadsDifferByAtMostTheToleranceAndOneItem() {
        checkResults("loads are bounded", (workload, assignment) -> assertBalanced(workload, assignment, "1.125"));
    }

    @Test
    void firstAssignmentMeetsTheTighterBound() {
        Property.check("first loads are bounded", 300, random -> {
            Workload workload = Workload.random(random);
            assertBalanced(workload, workload.assign(), "1.05");
        });
    }

    @Test
    void equalItemsInEqualZonesDifferByAtMostThree() {
        Property.check("equal zones have even totals", 200, random -> {
            String zones = "abcd".substring(random.nextInt(3)).repeat(random.nextInt(1, 4));
            Workload workload = new Workload(Workload.randomItems(random, () -> 1), Workload.workersInZones(zones));
            List<Long> loads = workload.loads(workload.rebalance(randomPrevious(random)));
            assertThat(Collections.max(loads) - Collections.min(loads)).isLessThanOrEqualTo(3);
        });
    }

    @Test
    void noWorthwhileMoveRemainsBetweenUnequalZones() {
        Property.check("no worthwhile move remains", 100, random -> {
            Workload workload = new Workload(
                    Workload.randomItems(random, () -> random.nextInt(1, 20)), Workload.workersInZones("abbccc"));
            Assignment assignment = workload.rebalance(randomPrevious(random));
            List<Long> loads = workload.loads(assignment);
            for (List<Item> group : workload.itemsByGroup().values()) {
                Workload counted = new Workload(group, workload.workers()).withEachItem(item -> item.withSize(1));
                List<Long> counts = counted.loads(assignment);
                for (Item item : group) {
                    int from = TestWorkers.ids(6).indexOf(assignment.owner(item.name()));
                    for (int to = 0; to < 6; to++) {
                        if (loads.get(from) * 10 > (loads.get(to) + item.size()) * 11) {
                            List<Integer> after = new ArrayList<>(
                                    counts.stream().map(Long::intValue).toList());
                            after.set(from, after.get(from) - 1);
                            after.set(to, after.get(to) + 1);
                            List<List<Integer>> zones =
                                    List.of(after.subList(0, 1), after.subList(1, 3), after.subList(3, 6));
                            assertThat(isSpreadOverZones(zones)
                                            && zones.stream()
                                                    .allMatch(
                                                            zone -> Collections.max(zone) - Collections.min(zone) <= 1))
                                    .as("%s could move to w%d", item, to)
                                    .isFalse();
                        }
                    }
                }
            }
        });
    }

    @Test
    void secondRebalanceMovesNothing() {
        checkResults("a second rebalance moves nothing", (workload, assignment) -> {
            assertThat(workload.rebalance(assignment)).isEqualTo(assignment);
            assertThat(workload.rebalance(Assignment.restore(assignment.owners())))
                    .isEqualTo(assignment);
        });
    }

    @Test
    void driftOfThreePercentMovesNothing() {
        Property.check("drift moves nothing", 500, random -> {
            Workload workload = Workload.random(random);
            Assignment assignment = workload.assign();
            String growing = assignment.owner("item-0");
            boolean isRandom = random.nextBoolean();
            Workload drifted = workload.withEachItem(item -> {
                boolean grows = isRandom
                        ? random.nextBoolean()
                        : assignment.owner(item.name()).equals(growing);
                return item.withSize(item.size() + item.size() * (grows ? 3 : -3) / 100);
            });
            assertThat(drifted.rebalance(assignment)).isEqualTo(assignment);
        });
    }

    @Test
    void inputOrderDoesNotMatter() {
        Property.check("the order of sized items and workers does not matter", 200, random -> {
            Workload workload = Workload.random(random);
            Workload shuffled = new Workload(new ArrayList<>(workload.items()), new ArrayList<>(workload.workers()));
            Collections.shuffle(shuffled.items(), new Random(random.nextLong()));
            Collections.shuffle(shuffled.workers(), new Random(random.nextLong()));
            Assignment previous = randomPrevious(random);
            assertThat(shuffled.assign()).isEqualTo(workload.assign());
            assertThat(shuffled.rebalance(previous)).isEqualTo(workload.rebalance(previous));
        });
    }

    @Test
    void plainItemsKeepTheirMapping() {
        Property.check("plain items keep their mapping", 100, random -> {
            Map<String, Integer> weights = TestWorkers.randomWeights(random, 14);
            boolean hasZones = random.nextBoolean();
            List<Node> workers = new ArrayList<>();
            weights.forEach((id, weight) -> workers.add(Node.of(id)
                    .withWeight(weight.longValue())
                    .withZone(hasZones ? "zone-" + random.nextInt(3) : null)));
            Workload plain =
                    new Workload(Workload.random(random).items(), workers).withEachItem(item -> Item.of(item.name()));
            List<String> names = plain.items().stream().map(Item::name).toList();
            Assignment previous = Assignment.restore(randomPrevious(random).owners());
            assertThat(plain.assign()).isEqualTo(Assignment.assign(names, weights));
            assertThat(plain.rebalance(previous)).isEqualTo(previous.rebalance(names, weights));
        });
    }

    @Test
    void zonesDoNotAffectItemsWithoutGroups() {
        Property.check("zones do not affect items without groups", 200, random -> {
            Workload workload = Workload.random(random).withEachItem(item -> item.withGroup(null));
            List<Node> withoutZones = workload.workers().stream()
                    .map(worker -> worker.withZone(null))
                    .toList();
            assertThat(workload.assign()).isEqualTo(Assignment.assignItems(workload.items(), withoutZones));
        });
    }

    @Test
    void joinAndLeaveMoveLittleMoreThanTheMinimum() {
        long[] movedAndMinimum = new long[2];
        Property.check("a join or leave moves little", 300, random -> {
            List<Item> items = Workload.randomItems(random, () -> 1);
            int count = random.nextInt(2, 12);
            Assignment previous = Assignment.assignItems(items, Workload.equalWorkers(count));
            Workload joined = new Workload(items, Workload.equalWorkers(count + 1));
            Workload left = new Workload(items, Workload.equalWorkers(count - 1));
            movedAndMinimum[0] +=
                    joined.moved(previous, joined.rebalance(previous)).size()
                            + left.moved(previous, left.rebalance(previous)).size();
            movedAndMinimum[1] += items.size() / (count + 1)
                    + previous.ownedBy("w" + (count - 1)).size();
        });
        assertThat(movedAndMinimum[0]).isBetween(movedAndMinimum[1], movedAndMinimum[1] * 103 / 100);
    }

    /** Checks a first assignment, and a rebalance of an unrelated one. */
    private static void checkResults(String name, BiConsumer<Workload, Assignment> check) {
        Property.check(name, 300, random -> {
            Workload workload = Workload.random(random);
            check.accept(workload, workload.assign());
            check.accept(workload, workload.rebalance(randomPrevious(random)));
        });
    }

    private static Assignment randomPrevious(SplittableRandom random) {
        if (random.nextBoolean()) {
            return Workload.random(random).assign();
        }
        int workers = random.nextInt(1, 15);
        Map<String, String> owners = new HashMap<>();
        random.ints(200, 0, 150).forEach(i -> owners.put("item-" + i, "w" + random.nextInt(workers)));
        return Assignment.restore(owners);
    }

    private static void assertSpread(Workload group, Assignment assignment) {
        List<List<Integer>> zones = new ArrayList<>();
        for (List<Node> zone : group.activeWorkersByZone().values()) {
            List<Integer> counts = zone.stream()
                    .map(worker -> group.ownedBy(worker, assignment).size())
                    .toList();
            zones.add(counts);
            assertSharedByWeight(zone, counts);
        }
        assertThat(isSpreadOverZones(zones))
                .as("items per worker, by zone: %s", zones)
                .isTrue();
    }

    /** Checks that no worker has two items while another has none, and that only this rule makes zones uneven. */
    private static boolean isSpreadOverZones(List<List<Integer>> zones) {
        List<Integer> all = zones.stream().flatMap(List::stream).toList();
        for (List<Integer> larger : zones) {
            for (List<Integer> smaller : zones) {
                boolean isForced = all.contains(0) ? !smaller.contains(0) : Collections.max(larger) == 1;
                if (sum(larger) > sum(smaller) + 1 && !isForced) {
                    return false;
                }
            }
        }
        return !all.contains(0) || Collections.max(all) <= 1;
    }

    private static void assertSharedByWeight(List<Node> zone, List<Integer> counts) {
        for (int a = 0; a < zone.size(); a++) {
            for (int b = 0; b < zone.size(); b++) {
                BigDecimal weight = zone.get(a).weight();
                BigDecimal otherWeight = zone.get(b).weight();
                if (weight.compareTo(otherWeight) == 0) {
                    assertThat(counts.get(a) - counts.get(b)).isLessThanOrEqualTo(1);
                }
                // Each number is less than 2 from its share.
                assertThat(otherWeight.multiply(BigDecimal.valueOf(counts.get(a) - 2)))
                        .isLessThan(weight.multiply(BigDecimal.valueOf(counts.get(b) + 2)));
            }
        }
    }

    private static int sum(List<Integer> counts) {
        return counts.stream().mapToInt(Integer::intValue).sum();
    }

    private static void assertBalanced(Workload workload, Assignment assignment, String unequalSizesFactor) {
        if (workload.items().stream().allMatch(item -> item.equals(Item.of(item.name())))) {
            return; // plain items get rounded shares, which AssignmentTest checks
        }
        boolean hasEqualSizes =
                workload.items().stream().map(Item::size).distinct().count() == 1;
        BigDecimal factor = new BigDecimal(hasEqualSizes ? "1" : unequalSizesFactor);
        boolean hasGroups = !workload.itemsByGroup().isEmpty();
        Workload counted = hasEqualSizes ? workload.withEachItem(item -> item.withSize(1)) : workload;
        List<Node> workers = workload.workers();
        List<Long> loads = counted.loads(assignment);
        for (int a = 0; a < workers.size(); a++) {
            Node worker = workers.get(a);
            long largest = counted.ownedBy(worker, assignment).stream()
                    .mapToLong(Item::size)
                    .max()
                    .orElse(0);
            for (int b = 0; b < workers.size(); b++) {
                Node other = workers.get(b);
                if (!hasGroups
                        || (worker.scaledWeight() == other.scaledWeight()
                                && Objects.equals(worker.zone(), other.zone()))) {
                    assertThat(other.weight().multiply(BigDecimal.valueOf(loads.get(a))))
                            .as("%s and %s in %s", worker, other, loads)
                            .isLessThanOrEqualTo(factor.multiply(worker.weight())
                                    .multiply(BigDecimal.valueOf(loads.get(b) + largest)));
                }
            }
        }
    }
}
