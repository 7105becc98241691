package dev.clockwise.wire.command;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Makes docs/commands.md of the table. */
class CommandsMarkdownTest {

    private static final String HEAD = """
            # Commands

            How the router serves each command of Redis 7. To a client it looks like one server with one database. A test generates this page.

            The router learns other commands, such as those of modules, from the nodes. It routes them if all nodes agree on the
            positions of their keys, and refuses them otherwise.

            ## How commands are served

            * **Keys.** All keys of a command must be on one node. Give them one hash tag, as in `{user:42}:name` and `{user:42}:mail`.
              Tags count only if the placement has one: `placement: { type: slots, tag: "{}" }`. Adding it later moves keys. A [tag prefix](frameworks.md#tag-prefixes) counts as a tag. One node accepts all keys.
            * **In parts.** `MGET`, `MSET`, `DEL`, `UNLINK`, `EXISTS` and `TOUCH` are split by node. Each part is atomic, but the whole
              is not. `MGET` keeps the order of its keys, and has an error in place of each key whose node fails.
            * **Transactions** run on the node of their first key, or of `WATCH`. A command with keys of another node is refused.
            * **Blocking commands** have their own connection until they end.
            * **Channels** are placed like keys, and patterns are subscribed on every node. A subscriber is closed when its node is lost,
              because it may have missed messages. It is also closed when 32 MiB of messages wait, or 8 MiB for a minute.
              The reply to a client's own `PUBLISH` and the message may arrive in either order.
            * **Scripts and functions** are loaded on every node, and run on the node of their declared keys.
            * **Every node.** A command about all keys fails while a node is down. If it writes, it has run on the reachable nodes, and
              the error says so. Only `INFO` leaves such nodes out, and counts them in `clockwise_nodes_down`.

            ## What errors mean

            A node's error is passed on unchanged. The router's own errors name the node, and begin with one of these words.

            | word | what happened | send it again? |
            | --- | --- | --- |
            | `NODEDOWN` | the node of the key cannot be reached: it was sent nothing | yes, after a moment |
            | `OVERLOADED` | too many calls wait for the node, or the router has [no room](limits.md): nothing was sent | yes, after a moment |
            | `TOOLARGE` | the command was carried out, but the router has [no room](limits.md) for its reply | a read, in smaller parts |
            | `OUTCOMEUNKNOWN` | it was sent, and then the connection was lost, or no reply came in time (`timeouts.reply`): nobody knows whether it was done. A read whose connection is lost is tried once more first | where doing it twice does no harm: `SET` yes, `INCR` no |
            | `NOREPLICAS`, `KEYTOOLARGE` | [replication](replication.md#commands) refuses the write: nothing was sent | when the nodes are back; with a smaller key |
            | `CROSSNODE` | its keys are at several nodes: nothing was sent | no: give the keys one hash tag, or send a command for each. [Frameworks](frameworks.md) has the setting for each |
            | `BUSY` | the node runs a script: nothing was done | yes, when the script has ended |
            | `TRYAGAIN` | a [move](router.md#during-a-move) held it too long, or the router learned of the move too late: nothing was done | yes, after a moment |
            | `EXECABORT` | a command of the transaction failed, or its keys were parted: none of it was done | yes |
            | `NOAUTH`, `WRONGPASS` | as in Redis, by the router's users | after login |
            | `NOPERM` | the user may not run `SLOWLOG`: nothing was sent | once it has [the right](server-document.md#the-slow-log) |
            | `ERR` | refused, for the reason that follows: nothing was sent | no |

            ## Served

            | commands | effect | where it goes | reply | note |
            | --- | --- | --- | --- | --- |
            """;

    private static final String REFUSED = """

            ## Refused

            Refused commands get an error with the reason, and touch no node.

            | commands | reason |
            | --- | --- |
            """;

    @Test
    void referencePageMatchesCommandTable() throws IOException {
        Generated.check(Generated.path("docs/commands.md"), page(), CommandsMarkdownTest.class);
    }

    private static String page() {
        CommandTable table = CommandTable.redis7();
        StringBuilder page = new StringBuilder(HEAD);
        Map<String, List<String>> refused = new TreeMap<>();
        Map<List<String>, List<String>> served = new LinkedHashMap<>();
        for (CommandSpec spec : table.specs()) {
            if (table.isContainer(spec)) {
                continue;
            }
            if (spec.routingMode() == RoutingMode.REFUSED) {
                refused.computeIfAbsent(spec.note(), reason -> new ArrayList<>())
                        .add(name(spec));
            } else {
                String gather = spec.aggregation() == ReplyAggregation.NONE
                        ? ""
                        : spec.aggregation().description();
                served.computeIfAbsent(
                                List.of(kind(spec), spec.routingMode().description(), gather, spec.note()),
                                way -> new ArrayList<>())
                        .add(name(spec));
            }
        }
        served.forEach(
                (way, names) -> row(page, String.join(", ", names), way.get(0), way.get(1), way.get(2), way.get(3)));
        page.append(REFUSED);
        refused.forEach((reason, names) -> row(page, String.join(", ", names), reason));
        return page.toString();
    }

    private static void row(StringBuilder page, String... cells) {
        for (String cell : cells) {
            page.append(cell.isEmpty() ? "| " : "| " + cell + " ");
        }
        page.append("|\n");
    }

    private static String name(CommandSpec spec) {
        return "`" + spec.name().toUpperCase(Locale.ROOT).replace('|', ' ') + "`";
    }

    private static String kind(CommandSpec spec) {
        return switch (spec.kind()) {
            case READ -> "reads";
            case OVERWRITE -> "overwrites";
            case MODIFY -> "modifies";
            case DELETE -> "deletes";
            case KEYLESS -> "";
        };
    }
}
