package dev.clockwise.cli.check;

import java.util.List;

/** A single production-readiness check run by {@code clockwise check}. */
interface Check {

    /** Runs the check and returns its findings, which are empty if it passes. */
    List<CheckFinding> findings(CheckInput input);

    /** Returns all checks in output order. */
    static List<Check> all() {
        return List.of(
                new BalanceCheck(),
                new HashCheck(),
                new ModuloCheck(),
                new RedundancyCheck(),
                new SizeCheck(),
                new VanishingWeightCheck(),
                new IdCheck(),
                new SpellingCheck(),
                new AddressCheck(),
                new HeadroomCheck(),
                new PointsCheck(),
                new KeyCheck(),
                new LoadCheck());
    }
}
