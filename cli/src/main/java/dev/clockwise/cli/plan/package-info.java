/**
 * The verb {@code plan}. <b>Its text is made in {@code PlanText}</b>, its JSON in {@code PlanJson}, its page in {@code
 * PlanPage}. All three render one {@code PlanReport}. Text and page share {@code PlanTables}.
 *
 * <p>{@code PlanCommand} runs the steps, and adds the closing hints. {@code ChangeOptions} makes the topology after. {@link dev.clockwise.Movement}
 * computes what moves, and {@code KeyCounts} counts the user's keys. {@code TopologyChanges} says what differs. {@code
 * PlanAnalysis} fills the report and decides on the warning. {@code Publisher} writes the topology back.
 * {@code AskOption} asks live nodes for old values. {@code Plan} lends all this to the verb {@code topology}.
 */
@NullMarked
package dev.clockwise.cli.plan;

import org.jspecify.annotations.NullMarked;
