package dev.clockwise.imports;

import dev.clockwise.Node;
import dev.clockwise.imports.NginxStatements.End;
import dev.clockwise.imports.NginxStatements.Statement;
import dev.clockwise.topology.text.Wording;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The {@code upstream} blocks of nginx, in a whole configuration or a part of one. */
final class NginxImporter {

    private static final Pattern TYPICAL =
            Pattern.compile("([^#]*[\\s;{}])?upstream([ \\t]+[^\\s;{]+[ \\t]*(\\{.*)?|[ \\t]*\\{.*)");
    private static final Pattern NUMERIC =
            Pattern.compile("(unix:.*|\\[.*]|[0-9.]+)(:\\d+)?", Pattern.CASE_INSENSITIVE);

    /** Methods other than {@code hash}. */
    private static final List<String> METHODS =
            List.of("ip_hash", "least_conn", "least_time", "random", "fair", "consistent_hash");

    /** Settings that place no key. */
    private static final Set<String> HARMLESS = Set.of(
            "keepalive",
            "keepalive_requests",
            "keepalive_time",
            "keepalive_timeout",
            "ntlm",
            "queue",
            "resolver",
            "resolver_timeout",
            "zone");

    private NginxImporter() {}

    static boolean recognizes(Source source) {
        return source.hasLine(TYPICAL);
    }

    static List<Pool> read(Source source) {
        List<Pool> pools = new ArrayList<>();
        Set<String> names = new HashSet<>();
        Deque<Statement> open = new ArrayDeque<>();
        NginxStatements statements = new NginxStatements(source);
        for (Statement next = statements.next(); ; next = statements.next()) {
            switch (next.end()) {
                case FILE -> {
                    if (!open.isEmpty()) {
                        throw next.place()
                                .error("the block of "
                                        + Wording.quoted(open.peek().name()) + " in line "
                                        + open.peek().place().line() + " must end with } (was the end of the file)");
                    }
                    return pools;
                }
                case CLOSES -> {
                    if (open.poll() == null) {
                        throw next.place().error("a } must end a block (no block is open here)");
                    }
                }
                case OPENS -> {
                    if (next.name().equals("upstream")) {
                        pools.add(upstream(statements, next, names, isStream(open)));
                    } else {
                        requireNoUpstream(next);
                        open.push(next);
                    }
                }
                case SIMPLE -> {}
            }
        }
    }

    /** A stray line above an upstream would make it a block of another name, and hide it. */
    private static void requireNoUpstream(Statement block) {
        for (Word word : block.words()) {
            if (word.is("upstream") && word.place().line() > block.place().line()) {
                throw block.place()
                        .error("a statement must end with ; or { (was upstream in line "
                                + word.place().line() + ", after " + Wording.quoted(block.name())
                                + "): end it, or remove the line");
            }
        }
    }

    private static boolean isStream(Deque<Statement> open) {
        return open.stream().anyMatch(statement -> statement.name().equals("stream"));
    }

    private static Pool upstream(NginxStatements statements, Statement head, Set<String> names, boolean stream) {
        if (head.words().size() != 2) {
            throw head.place()
                    .error("upstream must have one name (had " + (head.words().size() - 1)
                            + "): write it as in upstream backend { … }");
        }
        Word name = head.words().get(1);
        if (!names.add(name.text())) {
            throw name.error("upstream " + Wording.quoted(name.text()) + " was given twice");
        }
        Pool pool = new Pool(name.text(), head.place());
        @Nullable Statement method = null;
        List<Statement> servers = new ArrayList<>();
        List<Statement> unread = new ArrayList<>();
        for (Statement next = statements.next(); next.end() != End.CLOSES; next = statements.next()) {
            if (next.end() != End.SIMPLE) {
                throw next.place()
                        .error("upstream " + Wording.quoted(name.text())
                                + " must end with } and hold simple statements (was "
                                + (next.end() == End.FILE
                                        ? "the end of the file"
                                        : "the block " + Wording.quoted(next.name()))
                                + ")");
            }
            if (next.name().equals("hash") || METHODS.contains(next.name())) {
                if (method != null) {
                    pool.overridden(next.words().get(0), method.words().get(0));
                }
                method = next;
            } else if (next.name().equals("server")) {
                servers.add(next);
            } else {
                leaveOut(pool, next);
                if (!HARMLESS.contains(next.name())) {
                    unread.add(next);
                }
            }
        }
        if (!unread.isEmpty() && (method == null || servers.isEmpty())) {
            refuseIncomplete(pool, unread, servers.isEmpty() ? "servers" : "hash");
        }
        boolean consistent = chooseRule(pool, head, method, stream);
        servers.forEach(server -> addServer(pool, server, consistent));
        if (!pool.hasNodes()) {
            pool.refuse(
                    head.place(),
                    servers.isEmpty() ? "it has no servers" : "it has no servers but backups, which nginx refuses");
        }
        return pool;
    }

    /** Refuses an upstream whose servers or hash may come from a statement that is not read. */
    private static void refuseIncomplete(Pool pool, List<Statement> unread, String missing) {
        Statement cause = unread.stream()
                .filter(each -> each.name().equals("include") || each.name().equals("state"))
                .findFirst()
                .orElse(unread.get(0));
        String reason = switch (cause.name()) {
            case "include", "state" ->
                "the file that " + cause.name() + " names is not read: put its lines in this place";
            case "sticky" -> "sticky binds sessions, not keys";
            default ->
                Wording.brief(cause.name()) + " is not read: it may be of a third-party module that chooses the"
                        + " servers; only server and hash of nginx itself are imported";
        };
        pool.refuse(cause.place(), "it has no " + missing + " here, and " + reason);
    }

    private static void leaveOut(Pool pool, Statement statement) {
        String name = statement.name();
        switch (name) {
            case "include" -> pool.warn(statement.place(), "include was left out: the file that it names was not read");
            case "state" ->
                pool.warn(statement.place(), "state was left out: the servers are in the file that it names");
            case "sticky" ->
                pool.warn(
                        statement.place(),
                        "sticky was left out: a request that belongs to a session goes to its server, whatever the"
                                + " hash");
            default -> {
                if (HARMLESS.contains(name)) {
                    pool.ignore(statement.words().get(0));
                } else {
                    pool.unknown(statement.words().get(0));
                }
            }
        }
    }

    /** Whether keys are placed on a ring. */
    private static boolean chooseRule(Pool pool, Statement head, @Nullable Statement method, boolean stream) {
        if (method == null) {
            pool.refuse(head.place(), "without hash, nginx goes round the servers, so no key has one");
            return false;
        }
        if (method.name().equals("consistent_hash")) {
            pool.refuse(
                    method.place(),
                    "consistent_hash is of Tengine or a third-party module, and no dialect has its ring:"
                            + " only hash … and hash … consistent are imported");
            return false;
        }
        if (!method.name().equals("hash")) {
            pool.refuse(
                    method.place(),
                    method.name() + " does not place keys by a hash of a text: only hash … and hash … consistent do");
            return false;
        }
        List<Word> words = method.words();
        boolean consistent = words.size() == 3;
        if (words.size() < 2 || words.size() > 3) {
            throw method.place()
                    .error("hash must have a key, and consistent where wanted (had " + (words.size() - 1) + " words)");
        }
        if (consistent && !words.get(2).is("consistent")) {
            throw words.get(2).isNot("the second word of hash", "consistent");
        }
        pool.dialect(consistent ? "nginx-consistent" : "nginx-hash");
        pool.note(
                method.place(),
                "a key here is the value of " + Wording.brief(words.get(1).text()));
        if (stream) {
            pool.warn(
                    method.place(),
                    "this is nginx's stream module, which was not run: its source reads as that of the http module");
        }
        return consistent;
    }

    private static void addServer(Pool pool, Statement statement, boolean consistent) {
        List<Word> words = statement.words();
        if (words.size() < 2) {
            throw statement.place().error("server must have an address (had none)");
        }
        Word server = words.get(1);
        long weight = 1;
        boolean down = false;
        boolean backup = false;
        Map<String, Word> given = new HashMap<>();
        for (Word word : words.subList(2, words.size())) {
            String text = word.text();
            int equals = text.indexOf('=');
            String key = equals < 0 ? text : text.substring(0, equals);
            Word before = given.put(key, word);
            if (before != null) {
                pool.overridden(word, before);
            }
            switch (key) {
                case "weight" -> weight = word.from(equals + 1).integer("weight", 1, 1_000_000);
                case "down" -> down = true;
                case "backup" -> backup = true;
                case "drain" ->
                    pool.warn(
                            word.place(),
                            "drain was left out: nginx gives " + Wording.quoted(server.text()) + " no more keys");
                case "resolve", "service" -> {}
                case "max_conns", "max_fails", "fail_timeout", "route", "slow_start", "sid" ->
                    pool.ignore(word.place(), key);
                default ->
                    pool.unknown(word.place(), Wording.brief(key) + " of server " + Wording.quoted(server.text()));
            }
        }
        if (backup) {
            pool.note(
                    server.place(),
                    "backup server " + Wording.quoted(server.text())
                            + " was left out: nginx gives it no key by its hash");
            return;
        }
        reportDns(pool, server, given.keySet(), consistent);
        if (pool.isRefused()) {
            return;
        }
        long weighs = weight;
        Node node = server.place().check(() -> Node.of(server.text()).withWeight(weighs));
        pool.node(server.place(), down ? node.withWeight(0).withAttribute("down", Long.toString(weighs)) : node);
    }

    /** Reports where DNS, and not the file, decides which servers there are. */
    private static void reportDns(Pool pool, Word server, Set<String> options, boolean consistent) {
        String name = Wording.quoted(server.text());
        if (options.contains("service")) {
            pool.refuse(
                    server.place(),
                    "with service, its servers come from the SRV records of " + name
                            + " and are not in this file: write a server line for each record");
        } else if (!consistent && !NUMERIC.matcher(server.text()).matches()) {
            pool.warn(
                    server.place(),
                    "if " + name
                            + " has several addresses, nginx counts it once for each; it is taken here to have one");
        } else if (options.contains("resolve")
                && !NUMERIC.matcher(server.text()).matches()) {
            pool.warn(
                    server.place(),
                    "with resolve, " + name
                            + " stands for all its addresses in DNS: it is one node here, and nginx goes round them");
        }
    }
}
