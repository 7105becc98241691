package dev.clockwise.server.json;

import dev.clockwise.Explanation;
import dev.clockwise.Node;
import dev.clockwise.Position;
import dev.clockwise.PreferenceList;
import dev.clockwise.Space;
import dev.clockwise.Topology;
import dev.clockwise.hash.PositionHash;
import dev.clockwise.internal.hash.HashedPart;
import dev.clockwise.topology.internal.text.RedactedAddress;
import java.math.BigDecimal;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** How a key maps to its owners, for {@code clockwise explain --json} and {@code /explain}. Addresses are redacted. */
public record ExplanationJson(
        @Inline Record key,
        @Nullable HashedPartJson hashedPart,
        @Nullable String digest,
        String hash,
        @Nullable String position,
        String space,
        String rule,
        List<StepJson> walk,
        Node owner,
        List<Node> owners,
        boolean degraded,
        List<NodeJson> nodes,
        long epoch,
        @Inline FingerprintsJson fingerprints) {

    /** The part of the key that a hash tag or tag prefix selects. */
    public record HashedPartJson(@Inline KeyJson key, int offset, int bytes, String tag) {}

    /** A point or candidate that the lookup visited. */
    public record StepJson(
            @Nullable String position, Node node, @Nullable String point, String verdict, List<String> beaten) {}

    /** A node of the topology. */
    public record NodeJson(
            Node id,
            String state,
            BigDecimal weight,
            @Nullable String zone,
            @Nullable String address) {}

    public static ExplanationJson of(Explanation explanation) {
        byte[] key = explanation.key();
        byte[] digest = key == null ? null : explanation.digest();
        Space space = explanation.keyHash().space();
        PreferenceList owners = explanation.owners();
        Topology topology = explanation.topology();
        return new ExplanationJson(
                key == null ? KeyJson.NONE : KeyJson.of(key),
                key == null || digest == null ? null : hashedPart(explanation.keyHash(), key),
                digest == null ? null : HexFormat.of().formatHex(digest),
                explanation.keyHash().toString(),
                hex(space, explanation.position()),
                space.toString(),
                explanation.rule(),
                explanation.walk().stream().map(step -> step(space, step)).toList(),
                owners.isEmpty() ? Node.NONE : owners.get(0),
                owners,
                owners.isDegraded(),
                topology.nodes().stream().map(ExplanationJson::node).toList(),
                topology.epoch(),
                FingerprintsJson.of(topology));
    }

    /** Returns null if the whole key is hashed. */
    private static @Nullable HashedPartJson hashedPart(PositionHash hash, byte[] key) {
        HashedPart part = hash.hashedPart(key, 0, key.length);
        boolean hasPrefix = hash.tagPrefixLength(key, 0, key.length) > 0;
        if (!hasPrefix && part.length() == key.length) {
            return null;
        }
        String tag = hasPrefix ? "prefix" : String.valueOf(hash.tag());
        return new HashedPartJson(KeyJson.of(key, part.offset(), part.length()), part.offset(), part.length(), tag);
    }

    private static StepJson step(Space space, Explanation.Step step) {
        String verdict = step.verdict().name().toLowerCase(Locale.ROOT).replace('_', '-');
        return new StepJson(hex(space, step.position()), step.node(), step.name(), verdict, step.beaten());
    }

    private static NodeJson node(Node node) {
        String state = node.isActive() ? "active" : "drained";
        return new NodeJson(node, state, node.weight(), node.zone(), RedactedAddress.of(node));
    }

    private static @Nullable String hex(Space space, @Nullable Position position) {
        return position == null ? null : space.hex(position);
    }
}
