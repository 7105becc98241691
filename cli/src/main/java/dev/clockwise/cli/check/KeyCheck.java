package dev.clockwise.cli.check;

import dev.clockwise.Share;
import dev.clockwise.cli.check.KeyReport.HeavyKey;
import dev.clockwise.topology.text.Wording;
import java.util.ArrayList;
import java.util.List;

/** What the user's keys do to the nodes: no topology divides a key, or the keys of a hash tag. */
final class KeyCheck implements Check {

    private static final Share ONE = Share.of(1, 1);

    @Override
    public List<Finding> findings(CheckInput input) {
        List<Finding> findings = new ArrayList<>();
        KeyReport keys = input.keys();
        if (keys == null) {
            findings.add(notMeasured(input));
        } else if (!input.active().isEmpty()) {
            addHotKey(findings, input, keys);
            addSkew(findings, input, keys);
        }
        return findings;
    }

    private static Finding notMeasured(CheckInput input) {
        return new Finding(
                FindingName.NO_HOT_KEY_STRATEGY,
                "hot keys were not measured; one hot key can overload its node",
                null,
                "a measurement",
                "run clockwise check " + input.options() + " --keys FILE with a log of accesses, one key a line");
    }

    /** A key or hash tag is hot if it alone takes more than the margin that {@code --balance} gives its node. */
    private static void addHotKey(List<Finding> findings, CheckInput input, KeyReport keys) {
        HeavyKey heaviest = keys.heaviestPart();
        if (heaviest == null) {
            return;
        }
        Share ofNode = keys.ofItsNode(heaviest);
        Share limit = input.wanted().minusOrZero(ONE);
        if (ofNode.compareTo(limit) > 0) {
            boolean oneKey = keys.isOneKey();
            findings.add(new Finding(
                    FindingName.HOT_KEY,
                    (oneKey ? "one key takes " : "the keys of one hash tag take ")
                            + Wording.percent(keys.part(heaviest.least())) + " of accesses, "
                            + Wording.ratio(ofNode)
                            + " of what " + (oneKey ? "its" : "their") + " node "
                            + heaviest.node().quotedId() + " should take in all ("
                            + Wording.percent(keys.idealOf(heaviest)) + ")",
                    ofNode.toDouble(),
                    Wording.ratio(limit) + " of it, what max/mean "
                            + input.maxBalance().toPlainString() + " leaves (--balance)",
                    hotRemedy(oneKey, input.topology().replicas()) + "; weights and points do not help"));
        }
    }

    private static String hotRemedy(boolean oneKey, int copies) {
        String cache =
                oneKey ? "keep the key in a near cache of the clients" : "keep them in a near cache of the clients";
        String copy = copies == 1 ? "" : "read " + (oneKey ? "it" : "them") + " from all copies, ";
        return cache + ", " + copy + (oneKey ? "or divide it into sub-keys" : "or divide them among several hash tags");
    }

    private static void addSkew(List<Finding> findings, CheckInput input, KeyReport keys) {
        boolean ringIsFine = input.balance().maxOverMean().compareTo(input.wanted()) <= 0;
        if (ringIsFine && keys.counted().maxOverMean().compareTo(input.wanted()) > 0) {
            boolean chance = keys.cause() != KeyReport.Cause.KEYS;
            findings.add(new Finding(
                    FindingName.SKEWED_KEYS,
                    "the accesses have max/mean "
                            + Wording.ratio(keys.counted().maxOverMean()) + ", the shares only "
                            + Wording.ratio(input.balance().maxOverMean()),
                    keys.counted().maxOverMean().toDouble(),
                    input.balanceLimit(),
                    chance
                            ? "use more, smaller " + (keys.isTagged() ? "hash tags" : "keys")
                                    + ", or count a longer time: so few do not even out"
                            : "divide the heaviest keys, and the hash tags that tie keys together; weights hide it"
                                    + " until the keys change"));
        }
    }
}
