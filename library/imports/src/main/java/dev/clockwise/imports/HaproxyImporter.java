package dev.clockwise.imports;

import dev.clockwise.Node;
import dev.clockwise.imports.HaproxySettings.ServerOptions;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.topology.internal.text.HostAndPort;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Imports the {@code backend} and {@code listen} sections of an HAProxy configuration. */
final class HaproxyImporter {

    private static final Pattern SECTION = Pattern.compile("[ \\t]*(backend|listen)[ \\t]+[^\\s;{}=:]+([ \\t].*)?");
    private static final Pattern SERVER = Pattern.compile("[ \\t]*server(-template)?[ \\t]+\\S+[ \\t]+[^;#]*(#.*)?");

    private static final Set<String> SECTIONS = Set.of(
            "acme",
            "backend",
            "cache",
            "crt-store",
            "defaults",
            "fcgi-app",
            "frontend",
            "global",
            "http-errors",
            "listen",
            "log-forward",
            "log-profile",
            "mailers",
            "peers",
            "program",
            "resolvers",
            "ring",
            "traces",
            "userlist");

    /** The keywords whose arguments are imported into the topology. */
    private static final Set<String> PLACEMENT_KEYWORDS =
            Set.of("balance", "default-server", "hash-balance-factor", "hash-type", "server", "server-template");

    private static final Pattern IPV4 = Pattern.compile("(?:ipv4@)?(\\d{1,3}(?:\\.\\d{1,3}){3})(?::(\\d{1,5}))?");
    private static final Pattern TEMPLATE = Pattern.compile("(?:(\\d{1,7})-)?(\\d{1,7})");
    private static final int MAX_SERVERS_PER_TEMPLATE = 100_000;

    private static final Pattern KEYWORD = Pattern.compile("[\\w.-]+");
    private static final Pattern FAMILY = Pattern.compile("^(?:ipv|tcp)[46]?@");

    private HaproxyImporter() {}

    static boolean recognizes(ConfigText source) {
        return source.hasLine(SECTION) && source.hasLine(SERVER);
    }

    static List<Pool> read(ConfigText source) {
        return new Parser(source).parse();
    }

    /** Parses one configuration. Single-use. */
    private static final class Parser {

        private final ConfigText source;
        private final List<Pool> pools = new ArrayList<>();
        private final Set<String> names = new HashSet<>();
        private final Map<String, HaproxySettings> namedDefaults = new HashMap<>();
        private HaproxySettings defaults = new HaproxySettings();
        private HaproxySettings settings = new HaproxySettings();
        private @Nullable Pool pool;
        private boolean inDefaults;
        private int templateServers;
        private final Map<String, ConfigToken> seenSettings = new HashMap<>();
        private final List<HaproxyServer> servers = new ArrayList<>();

        Parser(ConfigText source) {
            this.source = source;
        }

        List<Pool> parse() {
            boolean inSection = false;
            for (int line = 1; line <= source.lines().size(); line++) {
                HaproxyTokenizer.Line parsedLine = HaproxyTokenizer.of(source, line);
                List<ConfigToken> tokens = parsedLine.tokens();
                if (tokens.isEmpty()) {
                    continue;
                }
                ConfigToken first = tokens.get(0);
                if (!ConfigToken.isAscii(first.text())
                        || ((pool != null || inDefaults)
                                && !KEYWORD.matcher(first.text()).matches())) {
                    throw first.mismatch("a keyword", "made of ASCII letters, digits, dots and dashes");
                }
                if (SECTIONS.contains(first.text())) {
                    inSection = true;
                    finishSection();
                    startSection(tokens);
                } else if (first.text().startsWith(".")) {
                    rejectConditional(first);
                } else if (!inSection) {
                    throw first.error("an HAProxy configuration must start with a section such as backend (was "
                            + Formatting.quoted(first.text()) + ")");
                } else if (pool != null || inDefaults) {
                    parseDirective(tokens);
                    if (PLACEMENT_KEYWORDS.contains(first.text())) {
                        parsedLine.variables().forEach(this::noteUnexpandedVariable);
                    }
                }
            }
            finishSection();
            return pools;
        }

        private void rejectConditional(ConfigToken token) {
            boolean inRelevantSection = pool != null || inDefaults;
            if (inRelevantSection && Set.of(".if", ".elif", ".else", ".endif").contains(token.text())) {
                throw token.error(
                        token.text() + " cannot be evaluated during import: remove the conditionals and keep only the"
                                + " lines that apply");
            }
        }

        private void startSection(List<ConfigToken> tokens) {
            String section = tokens.get(0).text();
            inDefaults = section.equals("defaults");
            pool = null;
            servers.clear();
            seenSettings.clear();
            settings = new HaproxySettings(inDefaults ? new HaproxySettings() : defaults);
            if (!inDefaults && !section.equals("backend") && !section.equals("listen")) {
                return;
            }
            int from = indexOf(tokens, "from");
            if (from > 0) {
                settings = new HaproxySettings(findDefaults(tokens, from));
            }
            if (inDefaults) {
                defaults = settings;
                if (tokens.size() > 1 && from != 1) {
                    namedDefaults.put(tokens.get(1).text(), settings);
                }
                return;
            }
            if (tokens.size() < 2) {
                throw tokens.get(0).error("a \"" + section + "\" section must have a name");
            }
            ConfigToken name = tokens.get(1);
            if (!names.add(name.text())) {
                throw name.error("section " + Formatting.quoted(name.text()) + " was given twice");
            }
            pool = new Pool(name.text(), name.location());
        }

        private HaproxySettings findDefaults(List<ConfigToken> tokens, int from) {
            if (from + 1 == tokens.size()) {
                throw tokens.get(from).error("\"from\" must be followed by the name of a defaults section");
            }
            ConfigToken base = tokens.get(from + 1);
            HaproxySettings found = namedDefaults.get(base.text());
            if (found == null) {
                throw base.error("no defaults section above is named " + Formatting.quoted(base.text()));
            }
            return found;
        }

        private static int indexOf(List<ConfigToken> tokens, String text) {
            for (int i = 1; i < tokens.size(); i++) {
                if (tokens.get(i).is(text)) {
                    return i;
                }
            }
            return -1;
        }

        private void parseDirective(List<ConfigToken> tokens) {
            ConfigToken first = tokens.get(0);
            switch (first.text()) {
                case "balance" -> {
                    noteIfRepeated(first);
                    settings.balance = tokens;
                }
                case "hash-type" -> {
                    noteIfRepeated(first);
                    settings.hashType = tokens;
                }
                case "hash-balance-factor" -> {
                    noteIfRepeated(first);
                    settings.balanceFactor = tokens.size() > 1 ? tokens.get(1) : first;
                }
                case "mode" -> {
                    settings.http = indexOf(tokens, "http") > 0;
                    settings.recordUnused(tokens);
                }
                case "cookie" -> settings.cookie = first;
                case "default-server" -> settings.serverDefaults.parse(tokens.subList(1, tokens.size()), settings);
                case "server" -> addServer(tokens);
                case "server-template" -> addTemplate(tokens);
                default -> settings.recordUnused(tokens);
            }
        }

        /** Adds a note if this setting overrides an earlier one in the same section. */
        private void noteIfRepeated(ConfigToken setting) {
            ConfigToken previous = seenSettings.put(setting.text(), setting);
            if (previous != null) {
                settings.recordUnused(target -> target.noteOverridden(setting, previous));
            }
        }

        private void noteUnexpandedVariable(ConfigToken variable) {
            settings.recordUnused(target -> target.note(
                    variable.location(),
                    "the environment variable " + Formatting.abbreviate(variable.text())
                            + " was imported literally, because its value is unknown"));
        }

        private void addServer(List<ConfigToken> tokens) {
            if (pool == null) {
                throw tokens.get(0).error("a server must be in a backend or listen section");
            }
            if (tokens.size() < 3) {
                throw tokens.get(0).error("a server must have a name and an address (the line is incomplete)");
            }
            if (tokens.get(2).text().startsWith("_")) {
                pool.warn(
                        tokens.get(2).location(),
                        "the address and the weight of server "
                                + Formatting.quoted(tokens.get(1).text())
                                + " come from an SRV record, which is not in this file");
            }
            servers.add(parseServer(tokens.get(1), tokens.get(1).text(), tokens));
        }

        private void addTemplate(List<ConfigToken> tokens) {
            if (pool == null) {
                throw tokens.get(0).error("a server-template must be in a backend or listen section");
            }
            if (tokens.size() < 4) {
                throw tokens.get(0)
                        .error(
                                "a server-template must have a prefix, a number and an address (the line is incomplete)");
            }
            Matcher range = TEMPLATE.matcher(tokens.get(2).text());
            if (!range.matches()) {
                throw tokens.get(2).mismatch("the server count of a template", "a number, or a range such as 1-5");
            }
            int first = range.group(1) == null ? 1 : Integer.parseInt(range.group(1));
            int last = Integer.parseInt(range.group(2));
            if (last < first || last - first >= MAX_SERVERS_PER_TEMPLATE) {
                throw tokens.get(2).mismatch("the server count of a template", "1 to " + MAX_SERVERS_PER_TEMPLATE);
            }
            templateServers += last - first + 1;
            if (templateServers > ConfigText.MAX_SERVERS) {
                throw tokens.get(2)
                        .error("the templates in a file must create at most " + ConfigText.MAX_SERVERS
                                + " servers (this one brings the total to " + templateServers
                                + "): lower their counts, or import only the backend that you need");
            }
            pool.warn(
                    tokens.get(0).location(),
                    "a template's servers exist only if DNS returns them; assuming that all of them exist");
            List<ConfigToken> rest = new ArrayList<>(tokens);
            rest.remove(2);
            for (int i = first; i <= last; i++) {
                HaproxyServer server = parseServer(tokens.get(1), tokens.get(1).text() + i, rest);
                if (i > first) {
                    server.options().id = null; // HAProxy applies the id only to the template's first server
                }
                servers.add(server);
            }
        }

        private HaproxyServer parseServer(ConfigToken nameToken, String name, List<ConfigToken> tokens) {
            ServerOptions options = new ServerOptions(settings.serverDefaults);
            options.parse(tokens.subList(3, tokens.size()), settings);
            return new HaproxyServer(nameToken.location(), name, tokens.get(2), options);
        }

        private void finishSection() {
            Pool finished = pool;
            if (finished == null || servers.isEmpty()) {
                return;
            }
            pools.add(finished);
            settings.reportUnused(finished);
            HaproxyRule.chooseRule(finished, settings, servers);
            servers.forEach(server -> addNode(finished, server, settings.http));
            if (settings.cookie != null && servers.stream().anyMatch(server -> server.options().cookie)) {
                finished.warn(
                        settings.cookie.location(),
                        "the \"cookie\" directive was ignored: a request with the cookie goes to that"
                                + " cookie's server, regardless of the hash");
            } else if (settings.cookie != null) {
                finished.ignore(settings.cookie);
            }
        }

        private static void addNode(Pool pool, HaproxyServer server, boolean http) {
            if (pool.isUnsupported()) {
                return;
            }
            ServerOptions options = server.options();
            long weight = weight(pool, server);
            Node node = server.location()
                    .check(() -> Node.of(server.name())
                            .withAddress(address(server, http))
                            .withWeight(weight));
            if (options.id != null) {
                node = node.withAttribute("serverId", Long.toString(options.id.integer("id", 1, Integer.MAX_VALUE)));
            }
            pool.addNode(server.location(), withHashKey(pool, server, node));
        }

        /**
         * Converts a server's address to the router's syntax. An HTTP backend is not Redis, so it never gets
         * {@code rediss://}.
         */
        private static String address(HaproxyServer server, boolean http) {
            String address = HostAndPort.bracketed(
                    FAMILY.matcher(server.address().text()).replaceFirst(""));
            return server.options().tls && !http ? "rediss://" + address : address;
        }

        /** Adds the attribute that the server's {@code hash-key} option hashes. */
        private static Node withHashKey(Pool pool, HaproxyServer server, Node node) {
            ConfigToken key = server.options().hashKey;
            ConfigToken guid = server.options().guid;
            if (guid != null && (key == null || !key.is("guid"))) {
                pool.ignore(guid.location(), "guid");
            }
            if (key != null && !pool.hasDialect("haproxy-consistent")) {
                pool.ignore(key.location(), "hash-key");
            }
            if (key == null || key.text().startsWith("id")) {
                return node;
            }
            Matcher address = IPV4.matcher(server.address().text());
            if (key.is("guid") && guid != null) {
                return server.location().check(() -> node.withAttribute("guid", guid.text()));
            }
            boolean needsPort = key.is("addr-port");
            if (!key.is("guid") && address.matches() && (!needsPort || address.group(2) != null)) {
                String octets = address.group(1);
                return node.withAttribute(
                        "server", address.group(2) == null ? octets : octets + ":" + address.group(2));
            }
            pool.markUnsupported(
                    key.location(),
                    "hash-key " + key.text() + " needs "
                            + (key.is("guid") ? "a guid" : needsPort ? "an IPv4 address and a port" : "an IPv4 address")
                            + " for server " + Formatting.quoted(server.name()));
            return node;
        }

        private static long weight(Pool pool, HaproxyServer server) {
            ServerOptions options = server.options();
            if (options.agent != null) {
                pool.warn(
                        options.agent.location(),
                        "\"agent-check\" was ignored: the agent can change the server's weight");
            }
            String name = Formatting.quoted(server.name());
            if (options.backup) {
                pool.note(
                        server.location(),
                        "backup server " + name
                                + " is imported with weight 0: it receives keys only while all other servers are down");
                return 0;
            }
            if (options.disabled) {
                pool.note(server.location(), "disabled server " + name + " is imported with weight 0");
                return 0;
            }
            return options.weight;
        }
    }
}
