package dev.clockwise.imports;

import dev.clockwise.topology.document.DocumentException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A text that people supply in place of a configuration.
 *
 * @param line a line that only such a text has
 * @param advice what the text is, and what to supply
 */
record NearMiss(Pattern line, String advice) {

    private static final String RING = ": import what nodetool ring prints";
    private static final String NODES = ": import what redis-cli cluster nodes prints";
    private static final String HAPROXY = ": import haproxy.cfg";

    private static final List<NearMiss> ALL = List.of(
            of("Status=Up/Down.*", "is the output of nodetool status, which has no tokens" + RING),
            of("TokenRange\\(start_token.*", "is the output of nodetool describering" + RING),
            of("Gossip active *:.*", "is the output of nodetool info, which shows one node" + RING),
            of(
                    "(STATUS(_WITH_PORT)?:\\d*:?NORMAL|Schema versions:).*",
                    "is output of nodetool without the ring" + RING),
            of("Datacenter: .*", "lacks the header from Address to Token" + RING),
            of("(partitioner|num_tokens|endpoint_snitch):.*", "is cassandra.yaml, which lists no ring" + RING),
            of("cluster_state:.*", "is the output of CLUSTER INFO, which lists no nodes" + NODES),
            of("(\\d+[)#] +)*+\"?replication-offset\"?( .*)?", "is the output of CLUSTER SHARDS" + NODES),
            of("(\\d+\\) +)*+\"?[0-9a-f]{40}\"?", "is the output of CLUSTER SLOTS" + NODES),
            of("M: [0-9a-f]{40} .*|\\S+ \\(\\w+\\.{3}\\) -> \\d+ keys.*", "is a report of redis-cli --cluster" + NODES),
            of("redis_version:.*", "is the output of INFO, which shows one server" + NODES),
            of("cluster-enabled .*", "is redis.conf, which lists no nodes" + NODES + ", or nodes.conf"),
            of(
                    "(\\(error\\) )?(NOAUTH|NOPERM|WRONGPASS|ERR) .*",
                    "is an error reply of Redis: remove its cause, and ask again"),
            of("# pxname,svname.*", "is the output of show stat, which has no hash" + HAPROXY),
            of("# be_id be_name.*", "is the output of show servers state, which has no hash" + HAPROXY),
            of(
                    "(frontend|backend|listen) +[\\w.:-]+( [^;]*)?",
                    "is a configuration of HAProxy without servers: join it with the file that has the server lines"),
            of(
                    "\\S+::health_flags::.*|\\{? *\"cluster_statuses\".*",
                    "is the page /clusters of Envoy's admin, which has no policy: import /config_dump"),
            of("\\{? *\"service\" *: *\"nutcracker\".*", "is the statistics of twemproxy: import its YAML file"),
            of(
                    "include +\\S+;.*",
                    "is a configuration of nginx with an include but no upstream: import what nginx -T prints"));

    private static final Pattern DESCRIBED = Pattern.compile("Namespace: +\\S+\\s*");
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\{|\\{%|<%");

    private static NearMiss of(String line, String advice) {
        return new NearMiss(Pattern.compile("\\s*+(?:" + line + ")\\s*"), advice);
    }

    /** Refuses a text that no importer recognizes, if it is known what it is. */
    static void refuse(Source source) {
        if (source.text().isBlank()) {
            throw new DocumentException(
                    source.name(), "has no text, apart from any prompts and messages: check the command that made it");
        }
        if (source.isOwnDocument()) {
            throw new DocumentException(
                    source.name(), "is a topology document already: use it with -t, without import");
        }
        for (NearMiss each : ALL) {
            if (source.hasLine(each.line)) {
                throw new DocumentException(source.name(), each.advice);
            }
        }
    }

    /** Refuses the output of {@code kubectl describe}, which holds configurations that an importer would recognize. */
    static void refuseDescription(Source source) {
        if (source.hasLine(DESCRIBED)) {
            throw new DocumentException(
                    source.name(),
                    "is the output of kubectl describe: import what kubectl get configmap NAME -o yaml prints");
        }
    }

    /** The error, or a truer one if its line or the line before has a placeholder of Helm, Jinja or ERB. */
    static DocumentException blameTemplate(Source source, DocumentException error) {
        int line = error.document().equals(source.name()) ? error.line().orElse(0) : 0;
        for (int at = Math.min(line, source.lines().size()); at >= Math.max(1, line - 1); at--) {
            Matcher found = PLACEHOLDER.matcher(source.lines().get(at - 1));
            if (found.find() && !source.lines().get(at - 1).stripLeading().startsWith("#")) {
                return source.place(at, found.start() + 1)
                        .error(
                                "this is a template (" + found.group()
                                        + " begins a placeholder): import the rendered file,"
                                        + " such as what helm template prints",
                                error);
            }
        }
        return error;
    }
}
