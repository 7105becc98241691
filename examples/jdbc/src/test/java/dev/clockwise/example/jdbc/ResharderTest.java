package dev.clockwise.example.jdbc;

import static dev.clockwise.example.jdbc.Databases.FOUR;
import static dev.clockwise.example.jdbc.Databases.THREE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.clockwise.HashRing;
import dev.clockwise.example.jdbc.Catalog.Phase;
import dev.clockwise.example.jdbc.Databases.Interceptor;
import dev.clockwise.example.jdbc.Databases.Point;
import dev.clockwise.placement.RendezvousRule;
import java.sql.SQLException;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class ResharderTest {

    @AutoClose
    private final Databases databases = Databases.inMemory();

    private final AtomicBoolean isTargetDown = new AtomicBoolean();
    private final Map<String, Shard> shards = databases.shards(FOUR);
    private final Resharder process;
    private final Model model;
    private Interceptor interceptor = Interceptor.NONE;

    ResharderTest() throws SQLException {
        databases.reset(THREE);
        process = databases.startProcess((database, point) -> {
            if (database.equals("d") && isTargetDown.get()) {
                throw new SQLException("d is down");
            }
            interceptor.reach(database, point);
        });
        model = new Model(process.table(), 100);
    }

    @Test
    void failedDualWritesSucceedForTheCallerAndPreventTheCutoverUntilRepaired() throws SQLException {
        copyAllRanges();
        writeAllWhileTargetIsDown();
        isTargetDown.set(true);
        assertThatThrownBy(process::step).hasMessage("d is down");
        assertThat(databases.catalog().load().phase()).isEqualTo(Phase.COPYING);
        model.checkScan(process.table());

        isTargetDown.set(false);
        Databases.finish(process);
        model.checkStored(databases, FOUR);
        assertThat(process.rowsMoved())
                .isPositive()
                .isEqualTo(databases.storedRows("d").size());
    }

    @Test
    void restartWithAnotherRuleIsRefused() {
        assertThatThrownBy(() -> new Resharder(databases.catalog(), shards, HashRing::slots))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("use the original ring factory");
    }

    @Test
    void dualWriteThatFailsJustBeforeThePauseIsRepaired() throws SQLException {
        copyAllRanges();
        writeAllWhileTargetIsDown();
        // The cutover starts by repairing the ranges. Once it has repaired the first, that one fails again.
        AtomicBoolean hasRepairedOne = new AtomicBoolean();
        interceptor = (database, point) -> {
            if (hasRepairedOne.get()) {
                interceptor = Interceptor.NONE;
                writeAllWhileTargetIsDown();
            }
            hasRepairedOne.set(database.equals("d") && point == Point.AFTER_COMMIT);
        };
        Databases.finish(process);
        assertThat(interceptor).isSameAs(Interceptor.NONE);
        model.checkStored(databases, FOUR);
    }

    /** The catalog names the target, so a write that reached only the source would be lost by a restart. */
    @Test
    void operationsAreRefusedWhileTheOutcomeOfTheCutoverIsUnknown() throws SQLException {
        copyAllRanges();
        interceptor = (database, point) -> {
            if (database.equals("catalog") && point == Point.AFTER_COMMIT) {
                throw new SQLException("connection lost");
            }
        };
        assertThatThrownBy(process::step).hasMessage("connection lost");
        assertThat(databases.catalog().load().phase()).isEqualTo(Phase.CLEANING);
        assertThatThrownBy(() -> process.table().find(1)).hasMessageContaining("cutover is unknown");
        assertThatThrownBy(() -> process.table().delete(1)).hasMessageContaining("cutover is unknown");

        interceptor = Interceptor.NONE;
        Databases.finish(process);
        model.checkScan(process.table());
        model.checkStored(databases, FOUR);
    }

    @Test
    void secondMigrationIsRefusedAtEveryStepOfTheFirstEvenAfterARestart() throws SQLException {
        process.start(FOUR);
        do {
            assertThatThrownBy(() -> process.start(THREE)).hasMessageContaining("unfinished");
            assertThatThrownBy(() -> databases.startProcess(Interceptor.NONE).start(THREE))
                    .hasMessageContaining("unfinished");
        } while (process.step());
        Databases.migrate(process, THREE);
        model.checkStored(databases, THREE);
    }

    @Test
    void existingDatabaseUnderANewIdIsRefused() throws SQLException {
        shards.put("d", databases.shard("a", Interceptor.NONE));
        Resharder misconfigured = new Resharder(databases.catalog(), shards, databases::ring);
        assertThatThrownBy(() -> misconfigured.start(FOUR)).hasMessageContaining("the new shard d has rows");
        model.checkStored(databases, THREE);
    }

    @Test
    void badMembersAreRefusedBeforeTheIntentIsRecorded() throws SQLException {
        shards.put("d,e", databases.shard("d"));
        Resharder resharder = new Resharder(databases.catalog(), shards, databases::ring);
        assertThatThrownBy(() -> resharder.start(Set.of("a", "x"))).hasMessageContaining("add the missing databases");
        assertThatThrownBy(() -> resharder.start(Set.of("a", "d,e"))).hasMessageContaining("comma");
        assertThatThrownBy(() -> resharder.start(Set.of())).hasMessageContaining("keep a member");
        assertThat(resharder.step()).isFalse();
        model.checkStored(databases, THREE);
    }

    @Test
    void placementWithoutRangesIsRefusedBeforeTheIntentIsRecorded() throws SQLException {
        Sql.update(databases.catalog().database(), "UPDATE ring_state SET ring_rule = NULL");
        Resharder resharder =
                new Resharder(databases.catalog(), shards, members -> HashRing.of(RendezvousRule.NATIVE, members));
        assertThatThrownBy(() -> resharder.start(FOUR)).isInstanceOf(UnsupportedOperationException.class);
        model.checkStored(databases, THREE);
    }

    @Test
    void emptyCatalogIsAnError() throws SQLException {
        Sql.update(databases.catalog().database(), "DELETE FROM ring_state");
        assertThatThrownBy(() -> process.start(FOUR)).hasMessageContaining("restore the catalog");
        assertThatThrownBy(() -> databases.startProcess(Interceptor.NONE)).hasMessageContaining("restore the catalog");
    }

    /** Starts to add a shard, and stops before the cutover. */
    private void copyAllRanges() throws SQLException {
        process.start(FOUR);
        int ranges = databases
                .ring(databases.shards(THREE))
                .previewPut("d", databases.shard("d"))
                .movedRanges()
                .size();
        for (int i = 0; i < ranges; i++) {
            process.step();
        }
    }

    private void writeAllWhileTargetIsDown() throws SQLException {
        isTargetDown.set(true);
        model.writeAll(process.table(), new Random(1));
        isTargetDown.set(false);
    }
}
