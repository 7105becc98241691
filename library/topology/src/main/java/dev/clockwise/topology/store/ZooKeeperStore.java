package dev.clockwise.topology.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.AsyncCallback;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * A document in a znode, with its history entries as children. The stamp is the id of the znode's last write.
 *
 * <p>Curator keeps a session alive. No other class knows Curator, so it is loaded only where {@code zk://} is named.
 */
public final class ZooKeeperStore extends EnsembleStore {

    private static final int USUAL_PORT = 2181;

    /** The client leaves a silent member after two thirds of this. Nothing of ours is lost with a session. */
    private static final int SESSION_MILLIS = 4500;

    /** More than the bytes of one operation beside its path and content. */
    private static final int OPERATION_BYTES = 512;

    private interface Call<T> {
        T on(ZooKeeper session) throws KeeperException, InterruptedException;
    }

    private final CuratorFramework curator;
    private final int largestWrite;
    private long watchedSession;

    private ZooKeeperStore(StoreAddress address) {
        super(address);
        ZKClientConfig config = config(address);
        largestWrite = config.getInt(ZKClientConfig.JUTE_MAXBUFFER, ZKClientConfig.CLIENT_MAX_PACKET_LENGTH_DEFAULT);
        CuratorFrameworkFactory.Builder builder = CuratorFrameworkFactory.builder()
                .connectString(String.join(",", address.members()))
                .ensembleTracker(false) // The members' own addresses may be out of reach from here.
                .sessionTimeoutMs(SESSION_MILLIS)
                .connectionTimeoutMs(SESSION_MILLIS)
                .retryPolicy(new RetryNTimes(0, 0))
                .zkClientConfig(config);
        if (!address.user().isEmpty()) {
            builder.authorization("digest", (address.user() + ":" + address.password()).getBytes(UTF_8));
        }
        curator = builder.build();
        curator.start();
    }

    public static Store open(String name) {
        return new ZooKeeperStore(StoreAddress.parse(name, USUAL_PORT));
    }

    private static ZKClientConfig config(StoreAddress address) {
        ZKClientConfig config = new ZKClientConfig();
        // SASL asks DNS for the name of an address. TLS would then check that name in place of the one given.
        config.setProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY, "false");
        if (address.tls()) {
            address.readTls(); // ZooKeeper would report a bad file only in its log.
            config.setProperty(ZKClientConfig.SECURE_CLIENT, "true");
            config.setProperty(
                    ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, "org.apache.zookeeper.ClientCnxnSocketNetty");
            setPem(config, "zookeeper.ssl.trustStore", address.ca());
            setPem(config, "zookeeper.ssl.keyStore", address.identity());
        }
        return config;
    }

    private static void setPem(ZKClientConfig config, String setting, @Nullable Path file) {
        if (file != null) {
            config.setProperty(setting + ".location", file.toString());
            config.setProperty(setting + ".type", "PEM");
        }
    }

    @Override
    Optional<Content> tryRead(String path) throws IOException, InterruptedException {
        return afterSync(session -> {
            try {
                Stat stat = new Stat();
                byte[] bytes = session.getData(path, false, stat);
                return Optional.of(new Content(bytes == null ? new byte[0] : bytes, stat.getMzxid()));
            } catch (KeeperException.NoNodeException none) {
                return Optional.empty();
            }
        });
    }

    @Override
    List<String> tryList() throws IOException, InterruptedException {
        return afterSync(session -> {
            try {
                return session.getChildren(address.path(), false);
            } catch (KeeperException.NoNodeException none) {
                return List.of();
            }
        });
    }

    @Override
    boolean tryReplace(@Nullable Content expected, byte[] document, Map<Long, byte[]> added, Set<Long> dropped)
            throws IOException, InterruptedException {
        String path = address.path();
        long size = document.length
                + added.values().stream().mapToLong(entry -> entry.length).sum()
                + (1L + added.size() + dropped.size()) * (path.length() + OPERATION_BYTES);
        if (size > largestWrite) { // The server would close the connection and give no reason.
            throw new StoreException(
                    name(),
                    "the change is too large: with its history entry it has " + size + " bytes, and ZooKeeper takes "
                            + largestWrite + ": use a smaller document or a file; nothing was changed");
        }
        return afterSync(session -> {
            try {
                List<Op> steps = new ArrayList<>();
                List<ACL> rights;
                if (expected == null) {
                    rights = createParent(session, path);
                    steps.add(Op.create(path, document, rights, CreateMode.PERSISTENT));
                } else {
                    Stat stat = new Stat();
                    List<String> children = session.getChildren(path, false, stat);
                    if (!expected.stamp().equals(stat.getMzxid())) {
                        return false;
                    }
                    rights = rights(session, path);
                    steps.add(Op.setData(path, document, stat.getVersion()));
                    Stream.concat(dropped.stream(), added.keySet().stream())
                            .filter(version -> children.contains(ENTRY + version))
                            .forEach(version -> steps.add(Op.delete(entryPath(version), -1)));
                }
                added.forEach((version, entry) ->
                        steps.add(Op.create(entryPath(version), entry, rights, CreateMode.PERSISTENT)));
                session.multi(steps);
                return true;
            } catch (KeeperException.BadVersionException
                    | KeeperException.NoNodeException
                    | KeeperException.NodeExistsException overtaken) {
                return false;
            }
        });
    }

    /** The steps are atomic, and the last one names a version that no znode has. */
    @Override
    boolean tryRights() throws IOException, InterruptedException {
        String probe = address.path() + "/probe";
        return afterSync(session -> {
            try {
                session.multi(List.of(
                        Op.create(probe, new byte[0], rights(session, address.path()), CreateMode.PERSISTENT),
                        Op.delete(probe, -1),
                        Op.setData(address.path(), new byte[0], -2)));
                return true;
            } catch (KeeperException.BadVersionException expected) {
                return true;
            } catch (KeeperException.NoAuthException denied) {
                return false;
            }
        });
    }

    /** Creates what is missing above a path, and returns the parent's rights. Each new znode inherits them. */
    private static List<ACL> createParent(ZooKeeper session, String path) throws KeeperException, InterruptedException {
        String parent = path.substring(0, Math.max(1, path.lastIndexOf('/')));
        if (session.exists(parent, false) == null) {
            try {
                session.create(parent, new byte[0], createParent(session, parent), CreateMode.PERSISTENT);
            } catch (KeeperException.NodeExistsException same) {
                // Another writer made it.
            }
        }
        return rights(session, parent);
    }

    private static List<ACL> rights(ZooKeeper session, String path) throws KeeperException, InterruptedException {
        List<ACL> rights = session.getACL(path, null);
        // Without the right ADMIN, each digest reads as "x". A copy of that would shut everybody out.
        if (rights.stream().anyMatch(right -> right.getId().getId().endsWith(":x"))) {
            throw new KeeperException.NoAuthException();
        }
        return rights;
    }

    @Override
    long tryWatch(Watcher watcher) throws IOException, InterruptedException {
        return afterSync(session -> {
            if (watchedSession != session.getSessionId()) {
                session.addWatch(address.path(), event -> bring(session, watcher), AddWatchMode.PERSISTENT);
                watchedSession = session.getSessionId();
            }
            Stat stat = session.exists(address.path(), false);
            return stat == null ? 0 : stat.getMzxid();
        });
    }

    /** The member that reports a change has it already. So this read needs no sync, and a hold ends sooner. */
    private void bring(ZooKeeper session, Watcher watcher) {
        AsyncCallback.DataCallback report = (code, path, context, bytes, stat) -> {
            if (code == KeeperException.Code.OK.intValue() && bytes != null) {
                watcher.onWritten(new Content(bytes, stat.getMzxid()));
            } else {
                watcher.onChange();
            }
        };
        session.getData(address.path(), false, report, null);
    }

    /** Makes a call after the member has caught up with its leader. A session keeps its order, so both leave at once. */
    private <T> T afterSync(Call<T> call) throws IOException, InterruptedException {
        ZooKeeper session = session();
        try {
            BlockingQueue<Integer> synced = new ArrayBlockingQueue<>(1);
            session.sync(address.path(), (code, path, context) -> synced.add(code), null);
            T result = call.on(session);
            Integer code = synced.poll(SESSION_MILLIS, TimeUnit.MILLISECONDS);
            if (code == null || code != KeeperException.Code.OK.intValue()) {
                throw new IOException("no connection");
            }
            return result;
        } catch (KeeperException e) {
            switch (e.code()) {
                case CONNECTIONLOSS, SESSIONEXPIRED, SESSIONMOVED, OPERATIONTIMEOUT, REQUESTTIMEOUT, THROTTLEDOP ->
                    throw new IOException("no connection", e);
                case NOAUTH, AUTHFAILED ->
                    throw new StoreException(
                            name(),
                            "ZooKeeper denies access: check the user, the password and the rights (r to read, cdrwa to change)",
                            e);
                default -> throw new StoreException(name(), "ZooKeeper refuses: " + e.getMessage(), e);
            }
        }
    }

    private ZooKeeper session() throws IOException, InterruptedException {
        try {
            return curator.getZookeeperClient().getZooKeeper();
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            throw new IOException("no connection", e);
        }
    }

    @Override
    void disconnect() {
        curator.close();
    }
}
