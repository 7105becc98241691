package dev.clockwise.topology.document;

import dev.clockwise.placement.RingRule;
import java.util.List;
import java.util.Optional;

/**
 * A ring that has nothing to say but that nodes name their points, and in which field.
 */
final class GivenRingFormat extends PlacementFormat<RingRule> {

    private final RingRule rule;
    private final PointField points;

    GivenRingFormat(RingRule rule, PointField points) {
        super(rule.type(), RingRule.class, List.of("type", "maxPoints"));
        this.rule = rule;
        this.points = points;
    }

    @Override
    Optional<PointField> pointField() {
        return Optional.of(points);
    }

    @Override
    RingRule read(OptionReader options) {
        return rule.withMaxPoints(RingFormat.readMaxPoints(options));
    }

    @Override
    void write(RingRule ring, OptionWriter options) {
        RingFormat.writeMaxPoints(ring, options);
    }
}
