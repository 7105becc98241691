package dev.clockwise.cli.check;

import dev.clockwise.topology.text.Formatting;
import java.util.List;

/** Checks that node load was measured and is balanced. */
final class LoadCheck implements Check {

    @Override
    public List<CheckFinding> findings(CheckInput input) {
        if (input.active().isEmpty()) {
            return List.of();
        }
        LoadReport load = input.load();
        if (load == null) {
            long epoch = input.topology().epoch();
            return List.of(new CheckFinding(
                    FindingName.NO_LOAD_CHECK,
                    "no load measurement was given for epoch " + epoch,
                    epoch,
                    "a measurement after each change",
                    "measure each node's load and run clockwise check " + input.topologyArguments()
                            + " --load ID=VALUE,…"));
        }
        LoadReport.NodeLoad fullest = load.fullest();
        if (fullest.load().over(fullest.target()).compareTo(input.maxBalanceRatio()) <= 0) {
            return List.of();
        }
        String node = "node " + fullest.node().quotedId();
        return List.of(new CheckFinding(
                FindingName.UNEVEN_LOAD,
                "max/mean " + Formatting.ratio(fullest.ratio()) + " (measured): " + node + " takes "
                        + Formatting.percent(fullest.load()) + " of the load, but should take "
                        + Formatting.percent(fullest.target()),
                fullest.ratio(),
                input.balanceLimit(),
                load.proposal() == null
                        ? "give " + node + " fewer keys, or raise --balance; " + load.noProposalReason()
                        : "apply the weights proposed below"));
    }
}
