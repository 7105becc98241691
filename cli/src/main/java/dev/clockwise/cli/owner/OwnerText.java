package dev.clockwise.cli.owner;

import dev.clockwise.Node;
import dev.clockwise.cli.keys.KeyBatch;
import dev.clockwise.cli.keys.TsvEscaping;
import dev.clockwise.cli.terminal.Output;
import java.nio.charset.StandardCharsets;
import java.util.IdentityHashMap;

/** Prints tab-separated lines of a key and its owners. Not thread-safe. */
final class OwnerText {

    private final Output out;
    private final TsvEscaping escaping;

    /** The cached line suffix for each node: a tab, the escaped id and a newline. */
    private final IdentityHashMap<Node, byte[]> suffixes = new IdentityHashMap<>();

    OwnerText(Output out, TsvEscaping escaping) {
        this.escaping = escaping;
        this.out = out;
    }

    void print(OwnerReport report) {
        byte[] key = escaping.escapeKey(report.bytes(), report.offset(), report.length());
        out.write(key, 0, key.length);
        out.write('\t');
        for (int i = 0; i < report.owners().size(); i++) {
            if (i > 0) {
                out.write(',');
            }
            byte[] suffix = suffix(report.owners().get(i));
            out.write(suffix, 1, suffix.length - 2);
        }
        out.write('\n');
    }

    /** Prints a batch of keys with one owner each. */
    void print(KeyBatch keys, Node[] owners) {
        for (int i = 0; i < keys.count(); i++) {
            if (escaping.needsNoEscaping(keys.bytes(), keys.offset(i), keys.length(i))) {
                out.write(keys.bytes(), keys.offset(i), keys.length(i), suffix(owners[i]));
            } else {
                byte[] key = escaping.escapeKey(keys.bytes(), keys.offset(i), keys.length(i));
                out.write(key, 0, key.length, suffix(owners[i]));
            }
        }
    }

    private byte[] suffix(Node owner) {
        return suffixes.computeIfAbsent(
                owner, node -> ("\t" + TsvEscaping.escapeId(node.id()) + "\n").getBytes(StandardCharsets.UTF_8));
    }
}
