package dev.clockwise.imports;

import dev.clockwise.topology.document.DocumentException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A kind of file that users commonly supply by mistake instead of a configuration.
 *
 * @param signature matches a line that identifies such a file
 * @param advice explains what the file is and what to import instead
 */
record MistakenInput(Pattern signature, String advice) {

    private static final String RING_REMEDY = ": import the output of nodetool ring";
    private static final String NODES_REMEDY = ": import the output of redis-cli cluster nodes";
    private static final String HAPROXY_REMEDY = ": import haproxy.cfg";

    private static final List<MistakenInput> ALL = List.of(
            of("Status=Up/Down.*", "is the output of nodetool status, which has no tokens" + RING_REMEDY),
            of("TokenRange\\(start_token.*", "is the output of nodetool describering" + RING_REMEDY),
            of("Gossip active *:.*", "is the output of nodetool info, which shows one node" + RING_REMEDY),
            of(
                    "(STATUS(_WITH_PORT)?:\\d*:?NORMAL|Schema versions:).*",
                    "is output of nodetool without the ring" + RING_REMEDY),
            of("Datacenter: .*", "lacks the table header (Address ... Token)" + RING_REMEDY),
            of("(partitioner|num_tokens|endpoint_snitch):.*", "is cassandra.yaml, which lists no ring" + RING_REMEDY),
            of("cluster_state:.*", "is the output of CLUSTER INFO, which lists no nodes" + NODES_REMEDY),
            of("(\\d+[)#] +)*+\"?replication-offset\"?( .*)?", "is the output of CLUSTER SHARDS" + NODES_REMEDY),
            of("(\\d+\\) +)*+\"?[0-9a-f]{40}\"?", "is the output of CLUSTER SLOTS" + NODES_REMEDY),
            of(
                    "M: [0-9a-f]{40} .*|\\S+ \\(\\w+\\.{3}\\) -> \\d+ keys.*",
                    "is a report of redis-cli --cluster" + NODES_REMEDY),
            of("redis_version:.*", "is the output of INFO, which shows one server" + NODES_REMEDY),
            of("cluster-enabled .*", "is redis.conf, which lists no nodes" + NODES_REMEDY + ", or nodes.conf"),
            of(
                    "(\\(error\\) )?(NOAUTH|NOPERM|WRONGPASS|ERR) .*",
                    "is a Redis error reply: fix its cause and run the command again"),
            of("# pxname,svname.*", "is the output of \"show stat\", which has no hash settings" + HAPROXY_REMEDY),
            of(
                    "# be_id be_name.*",
                    "is the output of \"show servers state\", which has no hash settings" + HAPROXY_REMEDY),
            of(
                    "(frontend|backend|listen) +[\\w.:-]+( [^;]*)?",
                    "is an HAProxy configuration without servers: combine it with the file that has the"
                            + " server lines"),
            of(
                    "\\S+::health_flags::.*|\\{? *\"cluster_statuses\".*",
                    "is the /clusters page of Envoy's admin interface, which has no policy: import /config_dump"),
            of("\\{? *\"service\" *: *\"nutcracker\".*", "contains twemproxy statistics: import its YAML file"),
            of(
                    "include +\\S+;.*",
                    "is an nginx configuration with an include but no upstream: import the output of nginx -T"));

    private static final Pattern KUBECTL_DESCRIBE = Pattern.compile("Namespace: +\\S+\\s*");
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\{|\\{%|<%");

    private static MistakenInput of(String signature, String advice) {
        return new MistakenInput(Pattern.compile("\\s*+(?:" + signature + ")\\s*"), advice);
    }

    /**
     * Throws a specific error if the text is a known kind of mistaken input. Called if no importer recognizes the text.
     */
    static void rejectIfRecognized(ConfigText source) {
        if (source.text().isBlank()) {
            throw new DocumentException(
                    source.name(),
                    "has no text, apart from any prompts and messages: check the command that produced it");
        }
        if (source.isClockwiseDocument()) {
            throw new DocumentException(
                    source.name(), "is already a topology document: use it with -t, without import");
        }
        for (MistakenInput mistake : ALL) {
            if (source.hasLine(mistake.signature)) {
                throw new DocumentException(source.name(), mistake.advice);
            }
        }
    }

    /**
     * Rejects the output of {@code kubectl describe}. It embeds configurations, so an importer would otherwise try to
     * parse it.
     */
    static void rejectKubectlDescribe(ConfigText source) {
        if (source.hasLine(KUBECTL_DESCRIBE)) {
            throw new DocumentException(
                    source.name(),
                    "is the output of kubectl describe: import the output of kubectl get configmap NAME -o yaml");
        }
    }

    /**
     * Returns a more helpful error if the failing or preceding line has a Helm, Jinja or ERB placeholder; otherwise
     * returns the original.
     */
    static DocumentException refineTemplateError(ConfigText source, DocumentException error) {
        int line = error.document().equals(source.name()) ? error.line().orElse(0) : 0;
        for (int lineNumber = Math.min(line, source.lines().size());
                lineNumber >= Math.max(1, line - 1);
                lineNumber--) {
            Matcher placeholder = PLACEHOLDER.matcher(source.lines().get(lineNumber - 1));
            if (placeholder.find()
                    && !source.lines().get(lineNumber - 1).stripLeading().startsWith("#")) {
                return source.location(lineNumber, placeholder.start() + 1)
                        .error(
                                "this is a template (" + placeholder.group()
                                        + " starts a placeholder): import the rendered file, such as the output of"
                                        + " helm template",
                                error);
            }
        }
        return error;
    }
}
