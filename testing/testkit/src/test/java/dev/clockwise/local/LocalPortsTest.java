package dev.clockwise.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class LocalPortsTest {

    private static final int PORTS_PER_JVM = 800;

    @Test
    void anotherJvmGetsNoPortThatThisJvmReserved() throws Exception {
        List<Integer> own = FreePorts.take(PORTS_PER_JVM);
        Process other = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        LocalPortsTest.class.getName())
                .start();
        List<Integer> others =
                other.inputReader(UTF_8).lines().map(Integer::valueOf).toList();

        assertThat(other.waitFor()).isZero();
        assertThat(others).hasSize(PORTS_PER_JVM).doesNotContainAnyElementsOf(own);
    }

    @Test
    void portsAreDistinctAndBelowTheEphemeralRange() {
        assertThat(FreePorts.take(200))
                .doesNotHaveDuplicates()
                .allMatch(port -> port + LocalPorts.CLUSTER_BUS_OFFSET < 32_768);
    }

    @Test
    void aPortIsSkippedWhileItOrItsClusterBusPortIsInUse() throws IOException {
        InetAddress host = InetAddress.getLoopbackAddress();
        int port = LocalPorts.reserve();
        int portWithBusyBus = LocalPorts.reserve();
        try (ServerSocket server = new ServerSocket(port, 1, host);
                ServerSocket bus = new ServerSocket(portWithBusyBus + LocalPorts.CLUSTER_BUS_OFFSET, 1, host)) {
            assertThat(FreePorts.take(2 * PORTS_PER_JVM))
                    .doesNotContain(server.getLocalPort(), bus.getLocalPort() - LocalPorts.CLUSTER_BUS_OFFSET);
        }
    }

    /** The other JVM: prints the ports that it gets. */
    public static void main(String[] arguments) {
        FreePorts.take(PORTS_PER_JVM).forEach(System.out::println);
    }
}
