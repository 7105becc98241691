package dev.clockwise.topology.document;

import dev.clockwise.hash.PositionHash;
import dev.clockwise.placement.JumpRule;
import java.util.List;

/** Jump over a numbered list of nodes. */
final class JumpFormat implements PlacementFormat<JumpRule> {

    @Override
    public String type() {
        return "jump";
    }

    @Override
    public Class<JumpRule> rules() {
        return JumpRule.class;
    }

    @Override
    public List<String> options() {
        return OptionReader.withPositionHash("type");
    }

    @Override
    public JumpRule read(OptionReader options) {
        PositionHash keyHash = options.positionHash();
        return options.check("space", () -> new JumpRule(keyHash));
    }

    @Override
    public void write(JumpRule jump, OptionWriter options) {
        options.positionHash(jump.keyHash());
    }
}
