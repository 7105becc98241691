/**
 * A seeded chaos test in the manner of Jepsen, with real routers, servers and topology stores on a virtual network.
 * {@code testing/chaos} runs one seed.
 *
 * <p>{@code Sandbox} starts {@code ChaosRun} in its own network and process namespaces. There, {@code Testbed} starts each
 * process on its own {@code Machine}. A run is a series of {@code Episode}s. Each injects overlapping faults under load,
 * heals them, and checks eight invariants:
 *
 * <ol>
 *   <li>Histories meet the guarantees of the {@code Backend} ({@code AppendWorkload}, {@code DurabilityWorkload}).
 *   <li>Service returns without an operator, unless the manual requires one ({@code Episode}).
 *   <li>Each failover rests on current evidence ({@code FailoverCheck}).
 *   <li>Health matches probes ({@code HealthCheck}).
 *   <li>Advice runs as printed ({@code Operator}) and loses no key ({@code Canaries}).
 *   <li>Clockwise never deletes a foreign server's own keys ({@code ForeignServer}).
 *   <li>No request fails because secrets rotate ({@code SecretRotation}).
 *   <li>No log, reply or advice contains a secret ({@code Secrets}).
 * </ol>
 *
 * <p>To add a fault, implement {@code Fault} and list it in {@code RandomSchedule}. A seed determines the setup and the
 * faults, but not the timing of the processes, so a replay may take another course.
 */
package dev.clockwise.cli.chaos;
