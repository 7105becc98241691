package dev.clockwise.cli.chaos;

import dev.clockwise.cli.trial.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/** The topology store: three etcd or ZooKeeper members, one in each zone. Only etcd uses TLS. */
final class StoreEnsemble {
    final List<Machine> members = new ArrayList<>();

    private final Testbed testbed;
    private final boolean zooKeeper;
    private final boolean tls;
    private boolean full;

    StoreEnsemble(Testbed testbed) throws IOException, InterruptedException {
        this.testbed = testbed;
        zooKeeper = testbed.options.usesZooKeeper();
        tls = testbed.options.usesTls() && !zooKeeper;
        for (String zone : Testbed.ZONES) {
            members.add(testbed.addMachine("store-" + zone, zone));
        }
        for (Machine member : members) {
            member.start(zooKeeper ? zooKeeperCommand(member) : etcdCommand(member));
        }
    }

    private List<String> etcdCommand(Machine member) {
        List<String> command = List.of(
                "etcd",
                "--name=" + member,
                "--listen-client-urls=" + clientUrl(member),
                "--advertise-client-urls=" + clientUrl(member),
                "--listen-peer-urls=http://" + member.address() + ":2380",
                "--initial-advertise-peer-urls=http://" + member.address() + ":2380",
                "--initial-cluster=" + join(each -> each + "=http://" + each.address() + ":2380", ","));
        Secrets secrets = testbed.secrets; // etcd reads the files for each handshake
        return tls
                ? ChildProcess.withArguments(
                        command, "--cert-file=" + secrets.file("tls.crt"), "--key-file=" + secrets.file("tls.key"))
                : command;
    }

    private String clientUrl(Machine member) {
        return (tls ? "https://" : "http://") + member.address() + ":2379";
    }

    private List<String> zooKeeperCommand(Machine member) throws IOException {
        Files.writeString(member.file("myid"), "" + (members.indexOf(member) + 1));
        Files.writeString(member.file("zoo.cfg"), """
                dataDir=%s
                clientPort=2181
                tickTime=500
                initLimit=10
                syncLimit=4
                admin.enableServer=false
                %s
                """.formatted(
                member.file(""),
                join(each -> "server." + (members.indexOf(each) + 1) + "=" + each.address() + ":2888:3888", "\n")));
        return ChildProcess.withArguments(
                ChildProcess.javaCommand(QuorumPeerMain.class, "-Dzookeeper.preAllocSize=1024"),
                member.file("zoo.cfg").toString());
    }

    private String join(Function<Machine, String> format, String separator) {
        return members.stream().map(format).collect(Collectors.joining(separator));
    }

    String uri() {
        return (zooKeeper ? "zk://" : "etcd://") + join(Machine::address, ",") + "/fleet"
                + (tls ? "?ca=" + testbed.secrets.file("ca.crt") : "");
    }

    boolean isFull() {
        return full;
    }

    /**
     * Raises or clears etcd's NOSPACE alarm, which makes it reject writes but serve reads. Returns false if no member
     * has confirmed the change.
     */
    boolean trySetFull(boolean newFull) {
        String request = "{\"action\":\"%s\",\"alarm\":\"NOSPACE\",\"memberID\":\"1\"}"
                .formatted(newFull ? "ACTIVATE" : "DEACTIVATE");
        for (Machine member : members) {
            try {
                if (member.isRunning()
                        && testbed.secrets
                                        .current()
                                        .certificate()
                                        .request(clientUrl(member) + "/v3/maintenance/alarm", "", request)
                                        .status()
                                == 200) {
                    full = newFull;
                    return true;
                }
            } catch (IOException e) {
                testbed.timeline.add(member + " did not confirm the alarm: " + e);
            }
        }
        return false;
    }
}
