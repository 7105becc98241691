package dev.clockwise.cli.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A star network. Each machine has a network namespace, and this process's namespace routes between them. The firewall
 * filters only routed packets, so the test's own clients reach every machine.
 */
final class VirtualNetwork {
    static final int MAX_MACHINES = 32;

    /** One direction between two machines. */
    record Link(Machine from, Machine to) {}

    /** Contains a link once for each fault that drops its packets. */
    private final List<Link> dropped = new ArrayList<>();

    private int machines;

    VirtualNetwork() throws IOException, InterruptedException {
        if (ProcessHandle.current().pid() != 1) {
            throw new IllegalStateException("the chaos test must run in its own namespaces: use testing/chaos");
        }
        run("ip link set lo up && echo 1 >/proc/sys/net/ipv4/ip_forward", "");
    }

    static String address(int index) {
        return "10.77." + index + ".2";
    }

    /** Creates a machine without a process. */
    Machine addMachine(String name, String zone, Path parent) throws IOException, InterruptedException {
        int index = machines++;
        Process holder = new ProcessBuilder("unshare", "--net", "sh", "-c", "echo && exec sleep infinity").start();
        if (holder.getInputStream().read() < 0 || index >= MAX_MACHINES) {
            throw new IOException("no network namespace could be created for " + name);
        }
        String gateway = "10.77." + index + ".1";
        run("ip -batch -", """
                link add name veth%1$d type veth peer name eth0 netns %2$d
                address add %3$s/24 dev veth%1$d
                link set veth%1$d up
                """.formatted(index, holder.pid(), gateway));
        run("nsenter --net --target " + holder.pid() + " ip -batch -", """
                link set lo up
                address add %s/24 dev eth0
                link set eth0 up
                route add 10.77.0.0/16 via %s
                """.formatted(address(index), gateway));
        return new Machine(name, zone, address(index), holder.pid(), Files.createDirectory(parent.resolve(name)));
    }

    void drop(List<Link> links) throws IOException, InterruptedException {
        dropped.addAll(links);
        applyRules();
    }

    /** Undoes one call of {@link #drop}. */
    void restore(List<Link> links) throws IOException, InterruptedException {
        links.forEach(dropped::remove);
        applyRules();
    }

    Set<Link> dropped() {
        return Set.copyOf(dropped);
    }

    private void applyRules() throws IOException, InterruptedException {
        String rules = dropped().stream()
                .map(link -> "ip saddr " + link.from().address() + " ip daddr "
                        + link.to().address() + " drop\n")
                .collect(Collectors.joining());
        run("nft -f -", """
                flush ruleset
                table ip chaos {
                chain partitions {
                type filter hook forward priority 0;
                %s}
                }
                """.formatted(rules));
    }

    private static void run(String command, String input) throws IOException, InterruptedException {
        Process process = new ProcessBuilder("sh", "-c", command)
                .redirectErrorStream(true)
                .start();
        try (OutputStream stdin = process.getOutputStream()) {
            stdin.write(input.getBytes(UTF_8));
        }
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(command + " failed: " + output);
        }
    }
}
