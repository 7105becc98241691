package dev.clockwise.cli.plan;

import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.cli.terminal.TextTable;
import dev.clockwise.mover.cluster.SlotTransfer;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.List;

/** Renders the slot transfers of a Redis Cluster plan. */
public final class SlotRanges {
    private SlotRanges() {}

    /** Prints the transfers as a table. */
    public static void print(List<SlotTransfer> transfers, Terminal terminal) {
        int count = SlotTransfer.count(transfers);
        terminal.println(Styled.bold(
                count == 0 ? "No slot moves." : Formatting.plural(count, "slot moves", "slots move") + ":"));
        if (count > 0) {
            TextTable table = new TextTable("FROM", "TO", ">SLOTS", "RANGES");
            transfers.forEach(transfer -> table.addRow(
                    transfer.source(),
                    transfer.target(),
                    Formatting.count(transfer.slots().size()),
                    SlotTransfer.format(transfer.slots())));
            table.print(terminal);
        }
        terminal.println();
    }

    /** An element of the JSON field {@code slots}. */
    public record TransferJson(String from, String to, int count, List<String> ranges) {}

    public static List<TransferJson> toJson(List<SlotTransfer> transfers) {
        return transfers.stream()
                .map(slots -> new TransferJson(
                        slots.source(), slots.target(), slots.slots().size(), slots.ranges()))
                .toList();
    }
}
