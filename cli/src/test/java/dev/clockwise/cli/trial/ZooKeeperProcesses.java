package dev.clockwise.cli.trial;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.clockwise.testkit.FaultProxy;
import dev.clockwise.testkit.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;
import org.jspecify.annotations.Nullable;

/** A three-member ZooKeeper ensemble. Each member is a separate process, so that tests can kill or suspend it. */
final class ZooKeeperProcesses {

    private static final int MEMBER_COUNT = 3;

    private final List<ChildProcess> members = new ArrayList<>();
    /** Three client ports, followed by three quorum ports and three election ports. */
    private final List<Integer> ports = FreePorts.take(3 * MEMBER_COUNT);

    /**
     * Starts the members and waits until all are serving. If a network is given, they connect to each other through its
     * proxies, which requires Linux.
     */
    ZooKeeperProcesses(Deployment deployment, @Nullable ProxyNetwork network) throws IOException {
        for (int member = 0; member < MEMBER_COUNT; member++) {
            Path directory = Files.createDirectory(deployment.file(memberName(member)));
            Files.writeString(directory.resolve("myid"), "" + (member + 1));
            Path configFile = Files.writeString(directory.resolve("zoo.cfg"), zooCfg(member, directory));
            Path hostsFile = Files.writeString(directory.resolve("hosts"), hostsFileContent(member, network));
            members.add(deployment.startProcess(
                    memberName(member),
                    ChildProcess.withArguments(
                            ChildProcess.javaCommand(QuorumPeerMain.class, "-Djdk.net.hosts.file=" + hostsFile),
                            configFile.toString())));
        }
        awaitLeaderAndFollowers();
    }

    private static String memberName(int member) {
        return "keeper-" + (member + 1);
    }

    /**
     * Returns a member's configuration. A proxy accepts a follower's connection even if the new leader is not listening
     * yet, which fails the election. Short limits make the members retry soon.
     */
    private String zooCfg(int member, Path directory) {
        List<String> lines = new ArrayList<>(List.of(
                "tickTime=500",
                "initLimit=4",
                "syncLimit=4",
                "maxClientCnxns=0",
                "admin.enableServer=false",
                "dataDir=" + directory,
                "clientPortAddress=127.0.0.1",
                "clientPort=" + ports.get(member)));
        for (int peer = 0; peer < MEMBER_COUNT; peer++) {
            lines.add("server." + (peer + 1) + "=" + memberName(peer) + ":" + ports.get(MEMBER_COUNT + peer) + ":"
                    + ports.get(2 * MEMBER_COUNT + peer));
        }
        return String.join("\n", lines);
    }

    /**
     * Returns a member's hosts file, and starts its proxies to the other members. Members advertise their ports to each
     * other, so a proxy must use the same port as its target. It therefore listens on a loopback address that only this
     * member uses.
     */
    private String hostsFileContent(int member, @Nullable ProxyNetwork network) throws IOException {
        StringBuilder hosts = new StringBuilder();
        for (int peer = 0; peer < MEMBER_COUNT; peer++) {
            String host = "127.0.0.1";
            if (network != null && peer != member) {
                host = "127.0.0." + (2 + member);
                for (int port : List.of(ports.get(MEMBER_COUNT + peer), ports.get(2 * MEMBER_COUNT + peer))) {
                    network.addLink(
                            memberName(member),
                            memberName(peer),
                            FaultProxy.start(new InetSocketAddress(InetAddress.getAllByName(host)[0], port), port));
                }
            }
            hosts.append(host).append(' ').append(memberName(peer)).append('\n');
        }
        return hosts.toString();
    }

    /** Returns the URI of the topology, for direct connections. */
    String topologyUri() {
        return topologyUriAt(ports.subList(0, MEMBER_COUNT));
    }

    /** Starts proxies between the named process and each member, and returns a topology URI that uses them. */
    String proxiedTopologyUri(String processName, ProxyNetwork network) throws IOException {
        List<Integer> proxyPorts = new ArrayList<>();
        for (int member = 0; member < MEMBER_COUNT; member++) {
            proxyPorts.add(network.addLink(processName, memberName(member), FaultProxy.start(ports.get(member))));
        }
        return topologyUriAt(proxyPorts);
    }

    private static String topologyUriAt(List<Integer> ports) {
        return ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(",", "zk://", "/site"));
    }

    /** Waits until one member is the leader and the others are followers. Returns the leader. */
    ChildProcess awaitLeaderAndFollowers() {
        AtomicInteger leader = new AtomicInteger();
        ChildProcess.waitUntil("ZooKeeper has a leader and two followers", () -> {
            List<String> modes = ports.subList(0, MEMBER_COUNT).stream()
                    .map(ZooKeeperProcesses::queryMode)
                    .toList();
            leader.set(modes.indexOf("Mode: leader"));
            return leader.get() >= 0 && Collections.frequency(modes, "Mode: follower") == MEMBER_COUNT - 1;
        });
        return members.get(leader.get());
    }

    private static String queryMode(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(2000);
            socket.getOutputStream().write("srvr".getBytes(UTF_8));
            String status = new String(socket.getInputStream().readAllBytes(), UTF_8);
            return status.lines()
                    .filter(line -> line.startsWith("Mode: "))
                    .findFirst()
                    .orElse(status);
        } catch (IOException e) {
            return e.toString();
        }
    }
}
