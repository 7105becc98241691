package dev.clockwise.cli.plan;

import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Table;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.mover.cluster.SlotTransfer;
import dev.clockwise.topology.json.Json;
import dev.clockwise.topology.text.Wording;
import java.util.List;

/** Prints which slots of a cluster move from where to where. */
public final class SlotRanges {
    private SlotRanges() {}

    /** A table for people. */
    public static void print(List<SlotTransfer> transfers, Terminal terminal) {
        int count = SlotTransfer.count(transfers);
        terminal.line(
                Styled.bold(count == 0 ? "No slot moves." : Wording.plural(count, "slot moves", "slots move") + ":"));
        if (count > 0) {
            Table table = new Table("FROM", "TO", ">SLOTS", "RANGES");
            transfers.forEach(each -> table.row(
                    each.source(), each.target(), Wording.count(each.slots().size()), SlotTransfer.text(each.slots())));
            table.print(terminal);
        }
        terminal.line();
    }

    /** The field {@code slots} of the object that is open. */
    public static void write(List<SlotTransfer> transfers, Json json) {
        json.objects(
                "slots",
                transfers,
                each -> json.text("from", each.source())
                        .text("to", each.target())
                        .number("count", each.slots().size())
                        .array("ranges", each.ranges(), json::text));
    }
}
