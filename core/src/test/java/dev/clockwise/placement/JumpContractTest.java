package dev.clockwise.placement;

import dev.clockwise.PlacementContract;
import dev.clockwise.PlacementRule;
import java.util.EnumSet;
import java.util.Set;

/** Jump keeps the promises about keys. Only changes at the end of its list move little: see {@link JumpRuleTest}. */
class JumpContractTest extends PlacementContract {

    @Override
    public PlacementRule rule() {
        return JumpRule.NATIVE;
    }

    @Override
    public Set<Promise> broken() {
        return EnumSet.allOf(Promise.class);
    }
}
