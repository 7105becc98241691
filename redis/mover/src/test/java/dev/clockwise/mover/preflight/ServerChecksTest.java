package dev.clockwise.mover.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.wire.internal.reply.InfoReply;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerChecksTest {

    /** The fields of {@code INFO} and the settings that all servers have, unless a test replaces one. */
    private static final Map<String, String> COMMON = Map.of(
            "role", "master", "redis_version", "7.0.15", "notify-keyspace-events", "", "save", "", "timeout", "0");

    @ParameterizedTest
    @CsvSource({
        "redis_version, 7.2.0, version",
        "valkey_version, 9.0.0, version",
        "aof_enabled, 1, persistence",
        "connected_slaves, 1, replica",
        "number_of_libraries, 1, functions",
        "timeout, 60, settings"
    })
    void oneSourceThatDiffersFromTheOthersIsNamed(String field, String value, String finding) {
        List<ServerFacts> sources =
                List.of(server("a", Map.of()), server("b", Map.of()), server("odd", Map.of(field, value)));
        ServerFacts target = server("new", Map.of());
        Topology before = Topology.of(sources.stream().map(ServerFacts::node).toArray(Node[]::new));
        ServerChecks checks = new ServerChecks(
                Revision.of(before),
                MovingKeys.of(before, before.plus(target.node())),
                sources,
                List.of(target),
                node -> true,
                Map.of(),
                database -> Optional.empty());
        assertThat(checks.run())
                .filteredOn(found -> found.name().equals(finding))
                .singleElement()
                .satisfies(found -> assertThat(found.text()).contains("odd"));
    }

    private static ServerFacts server(String id, Map<String, String> differences) {
        Map<String, String> fields = new HashMap<>(COMMON);
        fields.putAll(differences);
        Map<String, String> settings = new HashMap<>(fields);
        settings.keySet().retainAll(List.of("notify-keyspace-events", "save", "timeout"));
        return new ServerFacts(
                Node.of(id).withAddress(id + ":1"),
                false,
                new InfoReply(fields),
                new ClientSettings(id, id, settings, List.of()),
                0,
                new MovePermissions(true, List.of(), List.of(), true, true, true, true),
                List.of(),
                List.of(),
                List.of(),
                new KeySample(List.of()),
                List.of(),
                Optional.empty());
    }
}
