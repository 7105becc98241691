package dev.clockwise.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.management.InstanceNotFoundException;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.apache.curator.test.InstanceSpec;
import org.apache.curator.test.TestingCluster;

/** An ensemble of real ZooKeeper servers in this JVM. A module that uses it must depend on {@code curator-test}. */
public final class ZooKeeperEnsemble implements Ensemble {

    private static final int TICK_MILLIS = 2000;

    private final List<InstanceSpec> members;
    private final TestingCluster cluster;

    private ZooKeeperEnsemble(List<InstanceSpec> members) {
        this.members = members;
        cluster = new TestingCluster(members);
    }

    /** Starts servers, and waits for a leader. */
    public static ZooKeeperEnsemble start(int count) throws Exception {
        Map<String, Object> settings = Map.of("clientPortAddress", "127.0.0.1", "admin.enableServer", "false");
        List<InstanceSpec> members = new ArrayList<>();
        List<Integer> ports = FreePorts.take(3 * count);
        for (int i = 0; i < count; i++) {
            members.add(new InstanceSpec(
                    null,
                    ports.get(3 * i),
                    ports.get(3 * i + 1),
                    ports.get(3 * i + 2),
                    true,
                    i + 1,
                    TICK_MILLIS,
                    0,
                    settings,
                    "127.0.0.1"));
        }
        ZooKeeperEnsemble ensemble = new ZooKeeperEnsemble(members);
        try {
            ensemble.cluster.start();
            ensemble.awaitLeader();
            return ensemble;
        } catch (Exception e) {
            ensemble.close();
            throw e;
        }
    }

    @Override
    public String scheme() {
        return "zk";
    }

    @Override
    public List<Integer> ports() {
        return members.stream().map(InstanceSpec::getPort).toList();
    }

    @Override
    public void kill(int member) throws Exception {
        cluster.killServer(members.get(member));
    }

    @Override
    public void restart(int member) throws Exception {
        cluster.restartServer(members.get(member));
    }

    @Override
    public int awaitLeader() throws InterruptedException {
        return LeaderProbe.awaitLeader(ports(), port -> {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                socket.setSoTimeout(2000);
                socket.getOutputStream().write("srvr".getBytes(UTF_8));
                String status = new String(socket.getInputStream().readAllBytes(), UTF_8);
                return status.contains("Mode: leader") || status.contains("Mode: standalone");
            }
        });
    }

    /** Terminates the sessions of all ensembles in this JVM through JMX. */
    @Override
    public void invalidateWatches() throws JMException {
        MBeanServer beans = ManagementFactory.getPlatformMBeanServer();
        List<ObjectName> sessions = beans.queryNames(new ObjectName("org.apache.ZooKeeperService:*"), null).stream()
                .filter(name -> name.toString().contains("=Connections,"))
                .toList();
        if (sessions.isEmpty()) {
            throw new IllegalStateException("there is no session to expire");
        }
        for (ObjectName session : sessions) {
            try {
                beans.invoke(session, "terminateSession", null, null);
            } catch (InstanceNotFoundException gone) {
                // The client has already disconnected.
            }
        }
    }

    @Override
    public void close() throws IOException {
        cluster.close();
    }
}
