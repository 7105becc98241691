package dev.clockwise.cli.owner;

import dev.clockwise.Node;
import dev.clockwise.cli.keys.Fields;
import dev.clockwise.cli.keys.KeyBatch;
import dev.clockwise.cli.terminal.Output;
import java.nio.charset.StandardCharsets;
import java.util.IdentityHashMap;

/** Prints lines of a key, a tab and its owners. Not thread-safe. */
final class OwnerText {

    private final Output out;
    private final Fields fields;

    /** For each node a tab, its escaped id and a newline. */
    private final IdentityHashMap<Node, byte[]> tails = new IdentityHashMap<>();

    OwnerText(Output out, Fields fields) {
        this.fields = fields;
        this.out = out;
    }

    void print(OwnerReport report) {
        byte[] key = fields.key(report.bytes(), report.offset(), report.length());
        out.write(key, 0, key.length);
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
            if (fields.isPlain(keys.bytes(), keys.offset(i), keys.length(i))) {
                out.write(keys.bytes(), keys.offset(i), keys.length(i), tail(owners[i]));
            } else {
                byte[] key = fields.key(keys.bytes(), keys.offset(i), keys.length(i));
                out.write(key, 0, key.length, tail(owners[i]));
            }
        }
    }

    private byte[] tail(Node owner) {
        return tails.computeIfAbsent(
                owner, node -> ("\t" + Fields.id(node.id()) + "\n").getBytes(StandardCharsets.UTF_8));
    }
}
