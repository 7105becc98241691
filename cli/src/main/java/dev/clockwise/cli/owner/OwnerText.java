package dev.clockwise.cli.owner;

import dev.clockwise.Node;
import dev.clockwise.cli.keys.KeyBatch;
import dev.clockwise.cli.terminal.Output;
import dev.clockwise.topology.text.Wording;
import java.nio.charset.StandardCharsets;
import java.util.IdentityHashMap;

/** Prints lines of a key, a tab and its owners. The bytes of a key stay as they are. Not safe for several threads. */
final class OwnerText {

    private final Output out;

    /** For each node a tab, its escaped id and a newline. */
    private final IdentityHashMap<Node, byte[]> tails = new IdentityHashMap<>();

    OwnerText(Output out) {
        this.out = out;
    }

    void print(OwnerReport report) {
        out.write(report.bytes(), report.offset(), report.length());
        out.write('\t');
        for (int i = 0; i < report.owners().size(); i++) {
            if (i > 0) {
                out.write(',');
            }
            byte[] tail = tail(report.owners().get(i));
            out.write(tail, 1, tail.length - 2);
        }
        out.write('\n');
    }

    /** Prints many keys with one owner each. */
    void print(KeyBatch keys, Node[] owners) {
        for (int i = 0; i < keys.count(); i++) {
            out.write(keys.bytes(), keys.offset(i), keys.length(i), tail(owners[i]));
        }
    }

    private byte[] tail(Node owner) {
        return tails.computeIfAbsent(
                owner, node -> ("\t" + Wording.plain(node.id()) + "\n").getBytes(StandardCharsets.UTF_8));
    }
}
