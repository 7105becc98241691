package dev.clockwise.cli.check;

import java.util.List;

/** One topic of the checklist. */
interface Check {

    /** What this check finds; empty if all is fine. */
    List<Finding> findings(CheckInput input);

    /** All checks, in the order of the output. */
    static List<Check> all() {
        return List.of(
                new EvennessCheck(),
                new HashCheck(),
                new ModuloCheck(),
                new CopiesCheck(),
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
