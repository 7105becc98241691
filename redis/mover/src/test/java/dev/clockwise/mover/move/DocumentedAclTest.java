package dev.clockwise.mover.move;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.mover.preflight.Preflight;
import dev.clockwise.router.testing.OnTwoServers;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.testkit.Waits;
import dev.clockwise.topology.TopologySource;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the documented ACL user has every permission that the router, the preflight checks and a move need. */
@Tag("long")
class DocumentedAclTest extends OnTwoServers {

    @Test
    void noCommandIsDenied() throws Exception {
        String acl = Files.readAllLines(Path.of("../../docs/reference/router.md")).stream()
                .filter(line -> line.startsWith("ACL SETUSER"))
                .findFirst()
                .orElseThrow();
        for (TestClient server : List.of(first, second)) {
            assertThat(server.call(acl)).isEqualTo(OK);
            server.send("CONFIG", "SET", "save", "3600 1");
            server.read();
        }
        Node a = Node.of("a").withAddress("redis://clockwise:PASSWORD@127.0.0.1:" + firstPort);
        Topology after = Topology.of(a.withAddress("redis://clockwise:PASSWORD@127.0.0.1:" + secondPort));
        router = fleet.startRouter(List.of(a));
        TestClient blockedClient = client();
        send(blockedClient, "XREAD BLOCK 0 STREAMS s $");
        client().call("PSUBSCRIBE *");
        client().call("SCRIPT LOAD return(1)");
        client().call("HSET h f v");
        awaitBlocked(first, 1);

        try (TopologySource source = TopologySource.open(fleet.topologyFile());
                Mover mover = Mover.open(source, MoveOptions.of("move").withRouterTimeout(Waits.TIMEOUT))) {
            assertThat(Preflight.of(source, source.current(), after, false, options -> options)
                            .findings())
                    .noneMatch(finding -> finding.text().matches(".*(forbids|refuses).*"));
            assertThat(mover.move(router.topology(), after).problem()).isNull();
        }
        client().call("XADD s 1-1 f v");
        assertThat(reply(blockedClient)).contains("1-1");
        assertThat(first.call("ACL LOG") + second.call("ACL LOG")).isEqualTo("*0\r\n*0\r\n");
    }
}
