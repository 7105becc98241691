package dev.clockwise.cli.up;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.cli.files.OutputFiles;
import dev.clockwise.cli.files.PrivateFolders;
import dev.clockwise.cli.options.TopologyName;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.router.node.NodeAddress;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Gets embedded servers from the {@code up} that serves a file. The file does not change. When the order is closed, or this
 * process dies, {@code up} stops those that the file has never named. Not thread-safe.
 */
public final class ServerOrder implements AutoCloseable {

    private final List<SocketChannel> open = new ArrayList<>();

    /** The files that this user serves with embedded nodes on this machine, by their real paths. */
    public static List<Path> servedFiles() {
        return List.copyOf(desks().keySet());
    }

    /** Whether {@code up} serves this topology with embedded nodes. */
    public static boolean isPossibleFor(TopologyName name) {
        return deskOf(name).isPresent();
    }

    private static Optional<Path> deskOf(TopologyName name) {
        Path file = name.file();
        return file == null
                ? Optional.empty()
                : desks().entrySet().stream()
                        .filter(desk -> OutputFiles.isSame(desk.getKey(), file))
                        .map(Map.Entry::getValue)
                        .findFirst();
    }

    private static Map<Path, Path> desks() {
        Map<Path, Path> desks = new TreeMap<>();
        PrivateFolders.read(ServerDesk.PREFIX, ServerDesk.SERVES)
                .forEach((folder, file) -> desks.put(Path.of(file), folder.resolve(ServerDesk.SOCKET)));
        return desks;
    }

    /** The topology with a new, empty server in place of each address {@code embedded}. */
    public Topology fill(TopologyName name, Topology wanted) {
        Topology filled = wanted;
        for (Node node : wanted.nodes()) {
            if (NodeAddress.EMBEDDED.equals(node.address())) {
                try {
                    filled = filled.with(node.withAddress(order(name)));
                } catch (IOException e) {
                    throw new Fault(
                            "node " + node.quotedId() + " got no embedded server (" + e.getMessage()
                                    + "): give it a redis://HOST:PORT; nothing was changed",
                            e);
                }
            }
        }
        return filled.withEpoch(wanted.epoch());
    }

    private String order(TopologyName name) throws IOException {
        Path desk = deskOf(name)
                .orElseThrow(() -> new IOException("no up of yours serves " + name + " with embedded nodes"));
        SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(desk));
        open.add(channel);
        String answer = new BufferedReader(Channels.newReader(channel, StandardCharsets.UTF_8)).readLine();
        if (answer == null || !answer.startsWith("redis://")) {
            throw new IOException(answer == null ? "up has ended" : answer);
        }
        return answer;
    }

    @Override
    public void close() throws IOException {
        for (SocketChannel channel : open) {
            channel.close();
        }
    }
}
