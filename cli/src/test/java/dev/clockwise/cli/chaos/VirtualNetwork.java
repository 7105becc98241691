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
    static final int MAX_ADDRESSES = 64;

    /** The address of this process, which is the gateway of every machine. */
    static final String HUB_ADDRESS = "10.77.255.1";

    /** One direction between two machines. */
    record Link(Machine from, Machine to) {}

    /** Contains a link once for each fault that drops its packets. */
    private final List<Link> dropped = new ArrayList<>();

    private final List<Machine> machines = new ArrayList<>();
    private int allocations;

    VirtualNetwork() throws IOException, InterruptedException {
        if (ProcessHandle.current().pid() != 1) {
            throw new IllegalStateException("the chaos test must run in its own namespaces: use testing/chaos");
        }
        run(
                "ip link set lo up && ip address add " + HUB_ADDRESS
                        + "/32 dev lo && echo 1 >/proc/sys/net/ipv4/ip_forward",
                "");
    }

    static String address(int index) {
        return "10.77." + index + ".2";
    }

    /** Creates a machine without a process. */
    Machine addMachine(String name, String zone, Path parent) throws IOException, InterruptedException {
        Process holder = new ProcessBuilder("unshare", "--net", "sh", "-c", "echo && exec sleep infinity").start();
        if (holder.getInputStream().read() < 0) {
            throw new IOException("no network namespace could be created for " + name);
        }
        Machine machine =
                new Machine(name, zone, unusedAddress(), holder.pid(), Files.createDirectory(parent.resolve(name)));
        machines.add(machine);
        run("ip -batch -", """
                link add name %1$s type veth peer name eth0 netns %2$d
                link set %1$s up
                """.formatted(interfaceOf(machine), holder.pid()));
        move(machine, machine.address());
        return machine;
    }

    /** Returns an address that no machine has. Vacated addresses are reused as late as possible. */
    String unusedAddress() {
        String address = address(allocations++ % MAX_ADDRESSES);
        return machines.stream().anyMatch(machine -> machine.address().equals(address)) ? unusedAddress() : address;
    }

    /** Gives a machine an address. Its partitions stay in effect, and nothing answers at its previous address. */
    void move(Machine machine, String address) throws IOException, InterruptedException {
        run("nsenter --net --target " + machine.namespacePid() + " ip -4 -batch -", """
                link set lo up
                link set eth0 up
                address flush dev eth0
                address add %s peer %s dev eth0
                route replace 10.77.0.0/16 via %2$s
                """.formatted(
                        address, HUB_ADDRESS));
        run("ip route replace " + address + " dev " + interfaceOf(machine), "");
        machine.setAddress(address);
    }

    private String interfaceOf(Machine machine) {
        return "veth" + machines.indexOf(machine);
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

    /** Returns the local {@code IP:PORT} of each socket that is closed, but whose data the machine may still retransmit. */
    List<String> orphanedSockets(Machine machine) throws IOException, InterruptedException {
        return run("nsenter --net --target " + machine.namespacePid() + " ss -Htn state fin-wait-1", "")
                .lines()
                .map(line -> line.split(" +", -1)[2].replaceAll("\\[::ffff:|]", ""))
                .toList();
    }

    private void applyRules() throws IOException, InterruptedException {
        String rules = dropped().stream()
                .map(link -> "iifname " + interfaceOf(link.from()) + " oifname " + interfaceOf(link.to()) + " drop\n")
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

    private static String run(String command, String input) throws IOException, InterruptedException {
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
        return output;
    }
}
