package dev.clockwise.topology.document;

/**
 * Counts the nodes of a large document and the points in their lists, before any of them is built. So a document beyond
 * the limits is refused with little more memory than its text takes. For one use, by one thread.
 */
final class NodeCensus {

    /** A shorter text cannot exceed a limit: a node takes six characters or more, and a point two. */
    static final int SHORTEST = Math.min(6 * TopologyDocument.MAX_NODES, 2 * TopologyDocument.MAX_POINTS);

    private final Tokens tokens;
    private int nodes;
    private int points;

    private NodeCensus(Tokens tokens) {
        this.tokens = tokens;
    }

    /** Refuses too many nodes or points. Faults of meaning are left to the reader. */
    static void require(Tokens tokens) {
        if (tokens.next().kind() == Token.Kind.MAPPING) {
            new NodeCensus(tokens).countFields(true);
        }
    }

    static DocumentException tooManyPoints(Place place) {
        return place.error("the nodes of a topology name at most " + TopologyDocument.MAX_POINTS
                + " points together (here are more): name fewer");
    }

    /** Whether the mapping was read to its end. The count stops at a shape that the reader refuses. */
    private boolean countFields(boolean top) {
        Token name = tokens.next();
        for (; name.kind() == Token.Kind.SCALAR; name = tokens.next()) {
            Token value = tokens.next();
            boolean next = top && name.text().equals("next") && value.kind() == Token.Kind.MAPPING;
            if (!(next
                    ? new NodeCensus(tokens).countFields(false)
                    : countValue(value, name.text().equals("nodes")))) {
                return false;
            }
        }
        return name.kind() == Token.Kind.MAPPING_END;
    }

    private boolean countValue(Token first, boolean ofNodes) {
        int depth = 0;
        Place list = first.place();
        for (Token token = first; depth <= ValueReader.MAX_DEPTH + 1; token = tokens.next()) {
            Token.Kind kind = token.kind();
            if (kind == Token.Kind.MAPPING_END || kind == Token.Kind.SEQUENCE_END) {
                depth--;
            } else {
                list = depth == 2 ? token.place() : list;
                if (ofNodes && depth == 1 && ++nodes > TopologyDocument.MAX_NODES) {
                    throw token.place()
                            .error("a topology has at most " + TopologyDocument.MAX_NODES
                                    + " nodes (here is one more): divide it into several");
                }
                if (ofNodes && depth == 3 && ++points > TopologyDocument.MAX_POINTS) {
                    throw tooManyPoints(list);
                }
                depth += kind == Token.Kind.MAPPING || kind == Token.Kind.SEQUENCE ? 1 : 0;
            }
            if (depth == 0) {
                return true;
            }
        }
        return false;
    }
}
