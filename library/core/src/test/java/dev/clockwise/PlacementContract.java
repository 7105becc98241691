package dev.clockwise;

import dev.clockwise.contract.DeterminismContract;
import dev.clockwise.contract.ExactnessContract;
import dev.clockwise.contract.ExplanationContract;
import dev.clockwise.contract.FootprintContract;
import dev.clockwise.contract.HashRingContract;
import dev.clockwise.contract.IdentityContract;
import dev.clockwise.contract.MinimalMovementContract;
import dev.clockwise.contract.ReplicaContract;
import dev.clockwise.contract.RingChangeContract;
import dev.clockwise.contract.SnapshotContract;
import dev.clockwise.contract.TieContract;
import dev.clockwise.contract.TotalityContract;

/**
 * The contract tests for all placements, with one interface per guarantee. A subclass supplies the rule and the
 * topologies, and lists the guarantees that the rule does not provide. For those, the tests check that the placement
 * does not claim them.
 */
public abstract class PlacementContract
        implements IdentityContract,
                DeterminismContract,
                MinimalMovementContract,
                ExactnessContract,
                TotalityContract,
                TieContract,
                ReplicaContract,
                SnapshotContract,
                FootprintContract,
                HashRingContract,
                RingChangeContract,
                ExplanationContract {}
