package dev.clockwise.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.ChildJvm;
import dev.clockwise.testkit.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that reserved ports are free, and unique across JVMs. */
class LocalPortsTest {

    private static final int PORTS_PER_JVM = 800;

    @Test
    void anotherJvmGetsNoPortThatThisJvmReserved() throws Exception {
        List<Integer> ownPorts = FreePorts.take(PORTS_PER_JVM);
        Process otherJvm = new ProcessBuilder(ChildJvm.command(LocalPortsTest.class)).start();
        List<Integer> otherPorts =
                otherJvm.inputReader(UTF_8).lines().map(Integer::valueOf).toList();

        assertThat(otherJvm.waitFor()).isZero();
        assertThat(otherPorts).hasSize(PORTS_PER_JVM).doesNotContainAnyElementsOf(ownPorts);
    }

    @Test
    void portsAreDistinctAndBelowTheEphemeralRange() {
        assertThat(FreePorts.take(200))
                .doesNotHaveDuplicates()
                .allMatch(port -> port + LocalPorts.CLUSTER_BUS_OFFSET < 32_768);
    }

    @Test
    void skipsPortIfItOrItsClusterBusPortIsInUse() throws IOException {
        InetAddress host = InetAddress.getLoopbackAddress();
        int port = LocalPorts.reserve();
        int portWithBusyBus = LocalPorts.reserve();
        try (ServerSocket server = new ServerSocket(port, 1, host);
                ServerSocket bus = new ServerSocket(portWithBusyBus + LocalPorts.CLUSTER_BUS_OFFSET, 1, host)) {
            assertThat(FreePorts.take(2 * PORTS_PER_JVM))
                    .doesNotContain(server.getLocalPort(), bus.getLocalPort() - LocalPorts.CLUSTER_BUS_OFFSET);
        }
    }

    /** Runs in the second JVM, and prints the ports that it reserves. */
    public static void main(String[] arguments) {
        FreePorts.take(PORTS_PER_JVM).forEach(System.out::println);
    }
}
