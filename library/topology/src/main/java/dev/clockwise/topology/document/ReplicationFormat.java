package dev.clockwise.topology.document;

import dev.clockwise.Topology;
import dev.clockwise.topology.document.Value.Mapping;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** Reads and writes the field {@code replication} of a topology document. Stateless. */
final class ReplicationFormat {

    static final String FIELD = "replication";

    private static final String MEMBER = "a member of replication";

    private ReplicationFormat() {}

    static Replication read(Value value) {
        Mapping fields = value.mapping(FIELD);
        fields.allow(FIELD, List.of("placement", "replicas", "members", "next"));
        Value next = fields.find("next");
        return new Replication(
                fields.require(FIELD, "placement").text("placement"),
                (int) fields.require(FIELD, "replicas").integer("replicas", 1, Topology.MAX_REPLICAS),
                members(fields.require(FIELD, "members"), "members"),
                next == null ? List.of() : members(next, "next"));
    }

    private static List<Member> members(Value list, String name) {
        return list.sequence(name).items().stream()
                .map(item -> member(item.mapping(MEMBER)))
                .toList();
    }

    private static Member member(Mapping fields) {
        fields.allow(MEMBER, List.of("id", "incarnation", "state", "since", "missing"));
        Value missing = fields.find("missing");
        String id = fields.require(MEMBER, "id").text("id");
        String incarnation = fields.require(MEMBER, "incarnation").text("incarnation");
        Member.State state = oneOf(fields.require(MEMBER, "state"), "state", Member.State.values(), Member.State::word);
        long since = fields.require(MEMBER, "since").integer("since", 0, Long.MAX_VALUE);
        Member.Missing lacks = missing == null
                ? Member.Missing.NOTHING
                : oneOf(missing, "missing", Member.Missing.values(), Member.Missing::word);
        try {
            return new Member(id, incarnation, state, since, lacks);
        } catch (IllegalArgumentException e) {
            throw fields.place().error(String.valueOf(e.getMessage()), e);
        }
    }

    private static <T> T oneOf(Value value, String name, T[] all, Function<T, String> spelling) {
        List<String> words = Stream.of(all).map(spelling).toList();
        return all[words.indexOf(value.word(name, words))];
    }

    /** The value of the field, with one member a line. */
    static String write(Replication section, DocumentFormat format) {
        MappingWriter fields = new MappingWriter(format)
                .quotedText("placement", section.placement())
                .number("replicas", section.replicas())
                .plain("members", write(section.members(), format));
        if (!section.next().isEmpty()) {
            fields.plain("next", write(section.next(), format));
        }
        return format == DocumentFormat.YAML
                ? "\n  " + String.join("\n  ", fields.lines())
                : "{\n    " + String.join(",\n    ", fields.lines()) + "\n  }";
    }

    private static String write(List<Member> members, DocumentFormat format) {
        if (members.isEmpty()) {
            return "[]";
        }
        List<String> lines =
                members.stream().map(member -> write(member, format)).toList();
        return format == DocumentFormat.YAML
                ? "\n    - " + String.join("\n    - ", lines)
                : "[\n      " + String.join(",\n      ", lines) + "\n    ]";
    }

    private static String write(Member member, DocumentFormat format) {
        MappingWriter fields = new MappingWriter(format)
                .text("id", member.id())
                .quotedText("incarnation", member.incarnation())
                .text("state", member.state().word())
                .number("since", member.since());
        return (member.isInSync()
                        ? fields
                        : fields.text("missing", member.missing().word()))
                .onOneLine();
    }
}
