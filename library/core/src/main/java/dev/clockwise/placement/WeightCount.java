package dev.clockwise.placement;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Locale;

/** Numbers of points by exact arithmetic. */
public enum WeightCount implements PointCount {
    /** Points × weight, rounded half up, and at least one: that of native rings. */
    PER_WEIGHT {
        @Override
        public long of(Totals totals, BigDecimal weight) {
            return Math.max(1, ROUNDED.of(totals, weight));
        }
    },
    /** Points × weight, rounded half up; a light node may have none. */
    ROUNDED {
        @Override
        public long of(Totals totals, BigDecimal weight) {
            return product(totals.points(), weight, RoundingMode.HALF_UP);
        }
    },
    /** Points × weight, of which the fraction is cut off; a light node may have none. */
    FLOOR {
        @Override
        public long of(Totals totals, BigDecimal weight) {
            return product(totals.points(), weight, RoundingMode.FLOOR);
        }
    },
    /** The same number for each node, whatever its weight. */
    FIXED {
        @Override
        public long of(Totals totals, BigDecimal weight) {
            return totals.points();
        }
    },
    /** The node's part of points × nodes by weight, cut off to whole labels. */
    SHARE {
        @Override
        public long of(Totals totals, BigDecimal weight) {
            BigDecimal labels = BigDecimal.valueOf((long) totals.labels() * totals.nodes());
            return labels.multiply(weight).divideToIntegralValue(totals.total()).longValueExact() * totals.perLabel();
        }
    };

    @Override
    public boolean isShare() {
        return this == SHARE;
    }

    private static long product(int points, BigDecimal weight, RoundingMode rounding) {
        return weight.multiply(BigDecimal.valueOf(points)).setScale(0, rounding).longValueExact();
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
