/**
 * A seeded fault test of the public API, with real database servers and child JVMs.
 *
 * <p>{@code Testbed} runs four databases on two servers, three {@code ApplicationProcess}es that change the orders of
 * a few hot users and some others, and two {@code MoverProcess}es that keep resharding. {@code ChaosRun} injects overlapping {@code Fault}s,
 * heals them, and waits for progress. Each child writes what it attempts and observes to a {@code Journal}. The test
 * checks that:
 *
 * <ol>
 *   <li>Each transaction finds its user, and the orders as they were acknowledged ({@code OrderWorker}).
 *   <li>A query on every shard sees each user once ({@code ApplicationProcess}).
 *   <li>Each exception is one that a fault or a conflict explains ({@code Failures}).
 *   <li>Transactions, queries and handovers continue after each fault, and a last resharding finishes ({@code ChaosRun}).
 *   <li>At the end each row is in one database ({@code StoredRows}), and the rows are the result of all acknowledged
 *       transactions, of no failed one, and of all or nothing of each other one ({@code Ledger}).
 * </ol>
 *
 * <p>A failure prints the seed, the timeline, and the directory with all logs. A seed determines the faults, but not the
 * timing of the processes, so a replay may take another course.
 */
package dev.clockwise.jdbc.chaos;
