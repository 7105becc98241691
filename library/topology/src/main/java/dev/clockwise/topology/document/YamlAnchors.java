package dev.clockwise.topology.document;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Resolves the aliases of YAML: an alias repeats the tokens of the value that has its anchor. The limits of {@link
 * ValueReader} count repeated tokens too. So they stop aliases that multiply or contain themselves.
 */
final class YamlAnchors {

    private final List<Token> recorded = new ArrayList<>();
    private final Map<String, Integer> starts = new HashMap<>();
    private int next;
    private int depth;

    /** Gives a name to the value that begins with the next recorded token. */
    void anchor(String name) {
        starts.put(name, recorded.size());
    }

    /** Keeps a token. Those before the first anchor are never needed. */
    void record(Token token) {
        if (!starts.isEmpty()) {
            recorded.add(token);
        }
    }

    /** The first token of an alias. The error hides the name: it could be a password that begins with a star. */
    Token alias(String name, Place place) {
        Integer start = starts.get(name);
        if (start == null) {
            throw place.error("an alias must have its anchor above it (has none): add it, or quote the value");
        }
        next = start;
        return repeat();
    }

    boolean isRepeating() {
        return depth > 0;
    }

    /** The next token of the current alias. */
    Token repeat() {
        Token token = recorded.get(next++);
        depth += switch (token.kind()) {
            case MAPPING, SEQUENCE -> 1;
            case MAPPING_END, SEQUENCE_END -> -1;
            case SCALAR, END -> 0;
        };
        return token;
    }
}
