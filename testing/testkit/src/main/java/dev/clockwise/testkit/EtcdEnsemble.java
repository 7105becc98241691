package dev.clockwise.testkit;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * An ensemble of real etcd processes. If etcd is not installed, the test is skipped or fails; see {@link Peer#require}.
 */
public final class EtcdEnsemble implements Ensemble {

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<RunningPeer> members = new ArrayList<>();
    private final List<Integer> ports;
    private final List<Integer> peerPorts;

    private EtcdEnsemble(int count) {
        List<Integer> free = FreePorts.take(2 * count);
        ports = free.subList(0, count);
        peerPorts = free.subList(count, 2 * count);
    }

    /** Starts servers, and waits for a leader. */
    public static EtcdEnsemble start(int count) throws IOException, InterruptedException {
        EtcdEnsemble ensemble = new EtcdEnsemble(count);
        try {
            for (int i = 0; i < count; i++) {
                ensemble.members.add(new RunningPeer("etcd"));
                ensemble.restart(i);
            }
            ensemble.awaitLeader();
            return ensemble;
        } catch (IOException | InterruptedException | RuntimeException e) {
            ensemble.close();
            throw e;
        }
    }

    @Override
    public String scheme() {
        return "etcd";
    }

    @Override
    public List<Integer> ports() {
        return ports;
    }

    @Override
    public void kill(int member) {
        ProcessHandle process = members.get(member).process();
        process.destroyForcibly();
        process.onExit().join();
    }

    @Override
    public void restart(int member) throws IOException, InterruptedException {
        int peerPort = peerPorts.get(member);
        String initialCluster =
                peerPorts.stream().map(port -> "m" + port + "=" + url(port)).collect(Collectors.joining(","));
        members.get(member)
                .start(
                        () -> true,
                        List.of(
                                "--name=m" + peerPort,
                                "--listen-client-urls=" + url(ports.get(member)),
                                "--advertise-client-urls=" + url(ports.get(member)),
                                "--listen-peer-urls=" + url(peerPort),
                                "--initial-advertise-peer-urls=" + url(peerPort),
                                "--initial-cluster=" + initialCluster,
                                "--bcrypt-cost=4"));
    }

    private static String url(int port) {
        return "http://127.0.0.1:" + port;
    }

    @Override
    public int awaitLeader() throws InterruptedException {
        return LeaderProbe.awaitLeader(ports, port -> {
            String status = post(port, "maintenance/status", "{}");
            return numberField(status, "leader").equals(numberField(status, "member_id"));
        });
    }

    @Override
    public void invalidateWatches() throws IOException, InterruptedException {
        String revision = numberField(call("kv/put", "{\"key\":\"AQ==\"}"), "revision");
        call("kv/compaction", "{\"physical\":true,\"revision\":" + revision + "}");
    }

    /** Posts JSON to a gateway method of the leader, such as {@code auth/enable}, and returns the response body. */
    public String call(String method, String json) throws IOException, InterruptedException {
        return post(ports.get(awaitLeader()), method, json);
    }

    private String post(int port, String method, String json) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(URI.create(url(port) + "/v3/" + method))
                        .timeout(Duration.ofSeconds(10))
                        .POST(HttpRequest.BodyPublishers.ofString(json))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            throw new IOException(method + ": " + response.body());
        }
        return response.body();
    }

    private static String numberField(String json, String field) throws IOException {
        Matcher matcher = Pattern.compile("\"" + field + "\":\\s*\"(\\d+)\"").matcher(json);
        if (!matcher.find()) {
            throw new IOException("field \"" + field + "\" is missing from the etcd response " + json);
        }
        return matcher.group(1);
    }

    @Override
    public void close() throws IOException {
        for (RunningPeer member : members) {
            member.close();
        }
    }
}
