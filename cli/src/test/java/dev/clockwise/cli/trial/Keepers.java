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

/** Three ZooKeeper servers. Each is a process of its own, so that signals can reach it. */
final class Keepers {

    private static final int COUNT = 3;

    private final List<Program> members = new ArrayList<>();
    /** Three for clients, then three for followers, then three for elections. */
    private final List<Integer> ports = FreePorts.take(3 * COUNT);

    /** Starts them and waits until all serve. With a network they reach each other through it, which needs Linux. */
    Keepers(Site site, @Nullable Network network) throws IOException {
        for (int member = 0; member < COUNT; member++) {
            Path folder = Files.createDirectory(site.file(name(member)));
            Files.writeString(folder.resolve("myid"), "" + (member + 1));
            Path settings = Files.writeString(folder.resolve("zoo.cfg"), settings(member, folder));
            Path hosts = Files.writeString(folder.resolve("hosts"), hosts(member, network));
            members.add(site.start(
                    name(member),
                    Program.with(
                            Program.java(QuorumPeerMain.class, "-Djdk.net.hosts.file=" + hosts), settings.toString())));
        }
        awaitAll();
    }

    private static String name(int member) {
        return "keeper-" + (member + 1);
    }

    /** A proxy accepts a follower before the new leader listens. That election fails, so the limits are short. */
    private String settings(int member, Path folder) {
        List<String> lines = new ArrayList<>(List.of(
                "tickTime=500",
                "initLimit=4",
                "syncLimit=4",
                "maxClientCnxns=0",
                "admin.enableServer=false",
                "dataDir=" + folder,
                "clientPortAddress=127.0.0.1",
                "clientPort=" + ports.get(member)));
        for (int each = 0; each < COUNT; each++) {
            lines.add("server." + (each + 1) + "=" + name(each) + ":" + ports.get(COUNT + each) + ":"
                    + ports.get(2 * COUNT + each));
        }
        return String.join("\n", lines);
    }

    /** Members report each other their ports. So a proxy has the same port, at an address that only one member uses. */
    private String hosts(int member, @Nullable Network network) throws IOException {
        StringBuilder hosts = new StringBuilder();
        for (int other = 0; other < COUNT; other++) {
            String host = "127.0.0.1";
            if (network != null && other != member) {
                host = "127.0.0." + (2 + member);
                for (int port : List.of(ports.get(COUNT + other), ports.get(2 * COUNT + other))) {
                    network.link(
                            name(member),
                            name(other),
                            FaultProxy.start(new InetSocketAddress(InetAddress.getAllByName(host)[0], port), port));
                }
            }
            hosts.append(host).append(' ').append(name(other)).append('\n');
        }
        return hosts.toString();
    }

    /** The name of the topology. */
    String source() {
        return sourceAt(ports.subList(0, COUNT));
    }

    /** The name of the topology for one process, which reaches it through the network. */
    String sourceFor(String process, Network network) throws IOException {
        List<Integer> proxies = new ArrayList<>();
        for (int member = 0; member < COUNT; member++) {
            proxies.add(network.link(process, name(member), FaultProxy.start(ports.get(member))));
        }
        return sourceAt(proxies);
    }

    private static String sourceAt(List<Integer> ports) {
        return ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(",", "zk://", "/site"));
    }

    /** Waits until one member leads and the others follow. Returns the leader. */
    Program awaitAll() {
        AtomicInteger leader = new AtomicInteger();
        Program.until("all members of the store serve", () -> {
            List<String> modes =
                    ports.subList(0, COUNT).stream().map(Keepers::mode).toList();
            leader.set(modes.indexOf("Mode: leader"));
            return leader.get() >= 0 && Collections.frequency(modes, "Mode: follower") == COUNT - 1;
        });
        return members.get(leader.get());
    }

    private static String mode(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(2000);
            socket.getOutputStream().write("srvr".getBytes(UTF_8));
            String status = new String(socket.getInputStream().readAllBytes(), UTF_8);
            return status.lines()
                    .filter(line -> line.startsWith("Mode: "))
                    .findFirst()
                    .orElse(status);
        } catch (IOException down) {
            return down.toString();
        }
    }
}
