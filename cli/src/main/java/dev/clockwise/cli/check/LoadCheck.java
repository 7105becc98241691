package dev.clockwise.cli.check;

import dev.clockwise.topology.text.Wording;
import java.util.List;

/** Was the load measured, and is it even? */
final class LoadCheck implements Check {

    @Override
    public List<Finding> findings(CheckInput input) {
        if (input.active().isEmpty()) {
            return List.of();
        }
        LoadReport load = input.load();
        if (load == null) {
            long epoch = input.topology().epoch();
            return List.of(new Finding(
                    FindingName.NO_LOAD_CHECK,
                    "no load was given for epoch " + epoch,
                    epoch,
                    "a measurement after each change",
                    "measure each node's load and run clockwise check " + input.options() + " --load ID=VALUE,…"));
        }
        LoadReport.NodeLoad fullest = load.fullest();
        if (fullest.load().over(fullest.target()).compareTo(input.wanted()) <= 0) {
            return List.of();
        }
        String node = "node " + fullest.node().quotedId();
        return List.of(new Finding(
                FindingName.UNEVEN_LOAD,
                "max/mean " + Wording.ratio(fullest.ratio()) + " (measured): " + node + " takes "
                        + Wording.percent(fullest.load()) + " of the load, but should take "
                        + Wording.percent(fullest.target()),
                fullest.ratio(),
                input.balanceLimit(),
                load.proposal() == null
                        ? "give " + node + " fewer keys, or raise --balance; " + load.whyNone()
                        : "set the weights that are proposed below"));
    }
}
