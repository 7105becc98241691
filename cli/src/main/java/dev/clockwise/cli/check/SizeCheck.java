package dev.clockwise.cli.check;

import dev.clockwise.Balance;
import dev.clockwise.Node;
import dev.clockwise.Share;
import dev.clockwise.topology.text.Wording;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/** Do the weights follow the sizes of the machines? */
final class SizeCheck implements Check {

    @Override
    public List<Finding> findings(CheckInput input) {
        List<Balance.NodeShare> active = input.active();
        if (input.sizes().isEmpty() || active.isEmpty()) {
            return List.of();
        }
        Function<Node, Share> target = input.targets();
        Function<Balance.NodeShare, Share> ratio = each -> each.share().over(target.apply(each.node()));
        Balance.NodeShare worst = Collections.max(active, Comparator.comparing(ratio));
        Share most = ratio.apply(worst);
        boolean equalWeights =
                active.stream().map(each -> each.node().weight()).distinct().count() == 1;
        boolean equalSizes = active.stream()
                        .map(each -> input.size(each.node()).stripTrailingZeros())
                        .distinct()
                        .count()
                == 1;
        boolean found = equalWeights ? !equalSizes : most.compareTo(input.wanted()) > 0;
        return found ? List.of(finding(input, equalWeights, worst.node(), most)) : List.of();
    }

    private static Finding finding(CheckInput input, boolean equalWeights, Node worst, Share most) {
        return new Finding(
                equalWeights ? FindingName.EQUAL_WEIGHTS : FindingName.WEIGHTS_UNLIKE_SIZES,
                (equalWeights ? "weights are equal, sizes are not: " : "weights do not follow sizes: ") + "node "
                        + worst.quotedId() + " gets " + Wording.ratio(most)
                        + " times what its size asks for",
                most.toDouble(),
                equalWeights
                        ? "weights in proportion to sizes"
                        : input.maxBalance().toPlainString() + " times (--balance)",
                input.hasWeights()
                        ? "set each node's weight to its size: see what that moves with clockwise plan "
                                + input.options() + " --weight ID=SIZE"
                        : "use other points or another placement; weights alone move nothing here");
    }
}
