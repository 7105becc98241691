package dev.clockwise.placement;

import dev.clockwise.Node;
import java.math.BigDecimal;
import java.util.List;

/** Like {@link JumpRanking}, but selects the owner with {@link JumpBackHash}. */
record JumpBackRanking() implements Ranking {

    @Override
    public String canonical() {
        return "ranking=jumpback";
    }

    @Override
    public Kind kind() {
        return Kind.NUMBERED;
    }

    @Override
    public BigDecimal weight(Node node) {
        return BigDecimal.ONE;
    }

    @Override
    public Ranker ranker(List<Node> listed) {
        return new JumpBackRanker(listed.size());
    }

    private record JumpBackRanker(int nodeCount) implements NumberedRanker {
        @Override
        public int first(long position) {
            return JumpBackHash.bucket(position, nodeCount);
        }
    }
}
