package dev.clockwise.imports;

import dev.clockwise.topology.text.Wording;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** The keywords of HAProxy that move keys and that a topology cannot express. All others are listed in one note. */
final class HaproxyKeywords {

    private static final Pattern HEADER = Pattern.compile("(?:add|del|replace|set)-(?:header|value).*|replace-value");
    private static final Pattern PATH = Pattern.compile("normalize-uri|(?:replace|set)-(?:path|pathq|uri)|set-query");
    private static final Pattern ANY = Pattern.compile("do-.*|lua\\..*|send-spoe-group|(?:un)?set-var.*");

    /** Options of a server, and numbers, which start no line of a valid file. */
    private static final Pattern WRAPPED = Pattern.compile("weight|backup|check|inter|rise|fall|[0-9].*");

    private HaproxyKeywords() {}

    /** Warns a pool of a line that is left out of it. */
    static void report(Pool pool, List<Word> line, List<Word> balance) {
        Word first = line.get(0);
        String second = line.size() > 1 ? line.get(1).text().replaceFirst("\\(.*", "") : "";
        Word both = new Word(first.text() + " " + second, first.place());
        switch (first.text()) {
            case "use-server" ->
                warn(pool, first, "it sends some requests to a server by a condition, whatever the hash");
            case "dispatch" -> warn(pool, first, "it sends requests to one address");
            case "transparent" -> warn(pool, first, "it sends requests to the address that they were sent to");
            case "stick" -> warn(pool, first, "requests that the table knows go to their server, whatever the hash");
            case "appsession" -> warn(pool, first, "requests of a session go to its server, whatever the hash");
            case "persist", "force-persist" ->
                warn(pool, first, "requests that name their server go to it, whatever the hash");
            case "load-server-state-from-file" -> warn(pool, first, "the state file may give servers other weights");
            case "disabled" -> warn(pool, first, "HAProxy does not start this section");
            case "hash-preserve-affinity" -> {
                if (second.equals("always")) {
                    pool.ignore(first);
                } else {
                    warn(pool, first, "a request for a server that is full goes to another");
                }
            }
            case "option" -> {
                if (second.equals("transparent") || second.equals("http_proxy")) {
                    warn(pool, both, "it sends requests to the address that they were sent to");
                } else {
                    pool.ignore(both);
                }
            }
            case "no" -> pool.ignore(both);
            case "filter" -> {
                if (second.equals("spoe") || second.startsWith("lua.")) {
                    warn(pool, both, "it may change what is hashed");
                } else {
                    pool.ignore(both);
                }
            }
            case "http-request", "tcp-request" -> reportRule(pool, line, both, balance);
            default -> {
                if (WRAPPED.matcher(first.text()).matches()) {
                    warn(pool, first, "it seems to be the rest of a wrapped line; join it with the line above");
                } else {
                    pool.ignore(first);
                }
            }
        }
    }

    private static void reportRule(Pool pool, List<Word> rule, Word words, List<Word> balance) {
        boolean content = words.text().equals("tcp-request content")
                || words.text().equals("tcp-request connection")
                || words.text().equals("tcp-request session");
        int at = content ? 2 : 1;
        Word action = at < rule.size() ? rule.get(at) : words;
        String name = action.text().replaceFirst("\\(.*", "");
        String object = at + 1 < rule.size() ? rule.get(at + 1).text() : "";
        Word shown = content ? new Word(words.text() + " " + name, words.place()) : words;
        boolean matched = rule.stream().anyMatch(word -> word.is("-m"));
        if (changesKeys(name, matched || name.endsWith("-bin") ? "%" : object, balance)) {
            warn(pool, shown, "it may change what is hashed");
        } else {
            pool.ignore(shown);
        }
    }

    /** Whether an action may change what {@code balance} takes from a request. */
    private static boolean changesKeys(String action, String object, List<Word> balance) {
        String key = balance.size() > 1 ? balance.get(1).text().toLowerCase(Locale.ROOT) : "";
        boolean expression = key.startsWith("hash") || key.startsWith("log-hash");
        if (HEADER.matcher(action).matches()) {
            boolean literal = !object.contains("%");
            return expression
                    || (key.startsWith("hdr")
                            && (!literal || key.equals("hdr(" + object.toLowerCase(Locale.ROOT) + ")")))
                    || (key.startsWith("rdp-cookie") && !literal);
        }
        if (PATH.matcher(action).matches()) {
            return expression || key.startsWith("uri") || key.startsWith("url_param");
        }
        return ANY.matcher(action).matches() && (expression || action.startsWith("lua") || action.startsWith("send-"));
    }

    private static void warn(Pool pool, Word word, String why) {
        pool.warn(word.place(), Wording.brief(word.text()) + " was left out: " + why);
    }
}
