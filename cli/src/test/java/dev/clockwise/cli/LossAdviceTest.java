package dev.clockwise.cli;

import static dev.clockwise.testkit.Waits.until;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.mover.move.Step;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.FaultProxy;
import dev.clockwise.testkit.RedisServer;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests what {@code move} says and advises after a new owner has lost keys. Databases 0 and 1 have the same keys. */
@Tag("long")
class LossAdviceTest {
    private static final String FORCE = "--force";
    private static final String ROLLBACK = "rollback";

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final FleetOperator operator = new FleetOperator(fleet);

    @BeforeEach
    void startFleet() throws Exception {
        operator.startNodes(2, 1);
        operator.run(0, "move --databases 16 --yes");
        for (String id : List.of("a", "b")) {
            fleet.server(id)
                    .eval(
                            "for _, key in ipairs(redis.call('KEYS', 'k*')) do redis.call('COPY', key, key, 'DB', 1) end");
        }
    }

    /** Adds nodes, kills the mover before its cleanup, and returns the keys per database that moved to the first one. */
    private long addWithoutCleanup(Node... added) {
        operator.killMove("--add", Step.REMOVE, topology -> {
            for (Node node : added) {
                topology = topology.plus(node);
            }
            return topology;
        });
        Placement placement = Placement.of(operator.revision().topology());
        return FleetOperator.keys()
                .filter(key -> placement.owner(key).equals(added[0]))
                .count();
    }

    private static String kept(int database, long originals) {
        return prefix(database, originals) + originals + " keys, and lacks 0 of the originals";
    }

    private static String lost(int database, long originals, long recreated) {
        return prefix(database, originals) + "lost this database, and now has " + recreated
                + (recreated == 1 ? " key: " : " keys: ") + (originals - recreated)
                + " of the originals are missing, and "
                + recreated + " written again";
    }

    private static String prefix(int database, long originals) {
        return "database " + database + ": the old owners have " + originals + " originals; node \"c\" has ";
    }

    private void recreateKeysOfC(long count) {
        Placement placement = Placement.of(operator.revision().topology());
        FleetOperator.keys()
                .filter(key -> placement.owner(key).id().equals("c"))
                .limit(count)
                .forEach(key -> fleet.server("c")
                        .eval(
                                "for db = 0, 1 do redis.call('SELECT', db) redis.call('SETNX', KEYS[1], 'new') end",
                                key));
    }

    /** Runs the command that ends the advice's line with the given text. */
    private static CommandRun follow(String advice, String text, String further) {
        String line =
                advice.lines().filter(found -> found.contains(text)).findFirst().orElseThrow();
        return CommandRun.expecting(
                0, line.substring(line.indexOf(": clockwise ") + ": clockwise ".length()) + further);
    }

    @Test
    void flushOfOneDatabaseOffersForceButNoRollback() throws Exception {
        long moved = addWithoutCleanup(fleet.startNode("c"));
        fleet.server("c").eval("redis.call('SELECT', 1) redis.call('FLUSHDB')");
        recreateKeysOfC(1);

        CommandRun reverse = operator.run(1, "move --reverse --yes");
        assertThat(reverse.text() + reverse.err())
                .contains("was flushed after the cutover", "docs/runbooks/new-server-lost-keys.md")
                .doesNotContain(ROLLBACK);
        String advice = operator.run(1, "move --cancel").err();
        assertThat(advice)
                .contains("was flushed after the cutover", kept(0, moved), lost(1, moved, 1))
                .contains("including " + moved + " keys whose content may have no other copy")
                .doesNotContain(ROLLBACK);

        assertThat(follow(advice, FORCE, "").text()).contains("Deleted " + 2 * moved + " leftover keys");
        operator.assertCopies(1);
        assertThat(fleet.callNode("c", "INFO keyspace"))
                .as("only the recreated key")
                .contains("db1:keys=1,");
    }

    @Test
    void emptyRestartOffersARollbackButNoForce() throws Exception {
        long moved = addWithoutCleanup(fleet.startNode("c"));
        fleet.kill("c");
        assertThat(operator.run(1, "move --cancel").err())
                .contains("When all servers answer")
                .doesNotContain(FORCE, ROLLBACK);

        fleet.restart("c");
        String advice = operator.run(1, "move --cancel").err();
        assertThat(advice)
                .contains("was restarted", lost(0, moved, 0), lost(1, moved, 0))
                .contains("serves the " + 2 * moved + " remaining originals", "It hides all later writes")
                .doesNotContain("--cancel --force", "flush");

        follow(advice, ROLLBACK, " --yes");
        operator.assertCopies(1);
    }

    @Test
    void ownerThatHasMostKeysAgainOffersNoRollback() throws Exception {
        long moved = addWithoutCleanup(fleet.startNode("c"));
        fleet.restart("c");
        recreateKeysOfC(moved - 2);
        assertThat(operator.run(1, "move --cancel").err()).doesNotContain(FORCE, ROLLBACK);
    }

    @Test
    void anotherMoveNeedsForceWhileOriginalsAreKept() throws Exception {
        addWithoutCleanup(fleet.startNode("c"));
        fleet.callNode("c", "FLUSHALL");
        String address = fleet.startNode("d").address();
        assertThat(operator.run(1, "move --yes --add d --address d=" + address).text())
                .contains("risk (kept-originals)", "was flushed");
        assertThat(operator.revision().topology().nodes()).hasSize(3);
    }

    @Test
    void markersOfAnAbandonedCleanupDoNotBlockDroppingTheirDatabase() throws Exception {
        long version = operator.revision().version();
        addWithoutCleanup(fleet.startNode("c"));
        operator.run(0, "topology rollback --yes --force " + version);
        for (String id : List.of("a", "b")) {
            fleet.server(id).eval("redis.call('SELECT', 1) redis.call('DEL', unpack(redis.call('KEYS', 'k*')))");
        }
        operator.run(0, "move --databases 1 --yes");
        assertThat(fleet.callNode("a", "INFO keyspace")).doesNotContain("db1");
    }

    @Test
    void restartWithDataOffersNeither() throws Exception {
        long moved = addWithoutCleanup(fleet.startNode("c"));
        fleet.snapshot("c", fleet.folder());
        fleet.restart("c", "--dir", fleet.folder().toString());
        assertThat(operator.run(1, "move --cancel").err())
                .contains("was restarted", kept(1, moved))
                .doesNotContain(FORCE, ROLLBACK);
    }

    @Test
    void lossOfOneOfTwoNewOwnersOffersNoRollback() throws Exception {
        addWithoutCleanup(fleet.startNode("c"), fleet.startNode("d"));
        fleet.callNode("c", "FLUSHALL");
        assertThat(operator.run(1, "move --cancel").err())
                .contains("was flushed")
                .doesNotContain(ROLLBACK, "node \"d\"");
    }

    @Test
    void failoverIsNamed() throws Exception {
        RedisServer primary = fleet.startServer("--repl-diskless-sync-delay", "0");
        RedisServer replica = fleet.startServer("--replicaof", "127.0.0.1", Integer.toString(primary.port()));
        until(() -> replica.call("INFO replication").contains("master_link_status:up"));
        FaultProxy address = fleet.add(FaultProxy.start(primary.port()));
        long moved = addWithoutCleanup(TestFleet.node("c", address.port()));
        replica.call("REPLICAOF NO ONE");
        address.setTarget(replica.port());
        assertThat(operator.run(1, "move --cancel").err())
                .contains("has failed over", kept(1, moved))
                .doesNotContain(FORCE, ROLLBACK, "flush", "restarted");
    }
}
