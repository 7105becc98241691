package dev.clockwise.consumers;

import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.RunningPeer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.zookeeper.server.ZooKeeperServerMain;

/** Starts topology stores that accept only TLS. Each method returns the URI of a path in the store. */
final class TlsStores {

    private static final Path SERVER = Release.CHECKOUT.resolve("library/topology/src/test/resources/tls/server.pem");
    private static final Path CLIENT = SERVER.resolveSibling("client.pem");
    private static final String PATH_AND_OPTIONS = "/site?ca=" + SERVER + "&identity=" + CLIENT;

    private TlsStores() {}

    /** Starts ZooKeeper in a {@code java} process. */
    static String startZooKeeper(RunningPeer java) throws IOException, InterruptedException {
        int port = FreePorts.take();
        Files.writeString(java.directory().resolve("zoo.cfg"), """
                dataDir=./data
                admin.enableServer=false
                secureClientPortAddress=127.0.0.1
                secureClientPort=%d
                serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory
                ssl.keyStore.location=%s
                ssl.trustStore.location=%s
                """.formatted(port, SERVER, CLIENT));
        String classPath = Release.property("java.class.path");
        java.start(
                () -> isListening(port),
                List.of("-XX:TieredStopAtLevel=1", "-cp", classPath, ZooKeeperServerMain.class.getName(), "./zoo.cfg"));
        return "zk://127.0.0.1:" + port + PATH_AND_OPTIONS;
    }

    static String startEtcd(RunningPeer etcd) throws IOException, InterruptedException {
        int port = FreePorts.take();
        etcd.start(
                () -> isListening(port),
                List.of(
                        "--listen-client-urls=https://127.0.0.1:" + port,
                        "--advertise-client-urls=https://127.0.0.1:" + port,
                        "--listen-peer-urls=http://127.0.0.1:" + FreePorts.take(),
                        "--cert-file=" + SERVER,
                        "--key-file=" + SERVER));
        return "etcd://127.0.0.1:" + port + PATH_AND_OPTIONS;
    }

    private static boolean isListening(int port) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return socket.isConnected();
        }
    }
}
