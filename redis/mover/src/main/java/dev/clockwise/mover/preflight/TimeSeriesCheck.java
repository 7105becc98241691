package dev.clockwise.mover.preflight;

import static dev.clockwise.wire.reply.RespConversions.command;
import static dev.clockwise.wire.reply.RespConversions.listOf;

import dev.clockwise.wire.reply.RespConversions;
import dev.clockwise.wire.reply.ScanCursor;
import dev.clockwise.wire.resp.Value;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Samples a source's time series for compaction rules, which {@code DUMP} omits. */
public final class TimeSeriesCheck {
    private static final int PAGES = 10;

    private TimeSeriesCheck() {}

    /** Checks a server. {@code pipeline} sends commands to it, and returns their replies, including errors. */
    public static Optional<PreflightFinding> check(
            ClientSettings server, Function<List<byte[][]>, List<Value>> pipeline) {
        ScanCursor cursor = ScanCursor.ofKeys();
        for (int page = 0; page < PAGES && server.modules().contains("timeseries") && cursor.hasNext(); page++) {
            byte[][] scan = command(List.of(cursor.nextCommand(1000)), "TYPE", "TSDB-TYPE");
            if (!(pipeline.apply(List.<byte[][]>of(scan)).get(0) instanceof Value.Values reply)) {
                break;
            }

            List<byte[][]> queries = cursor.advance(reply).stream()
                    .map(key -> command("TS.INFO", key))
                    .toList();
            if (pipeline.apply(queries).stream().anyMatch(TimeSeriesCheck::hasRules)) {
                String problem =
                        " has time series with compaction rules, which a copy loses: note them with TS.INFO, and"
                                + " restore them with TS.CREATERULE after the move";
                return Optional.of(PreflightFinding.ofNode(
                        PreflightFinding.Level.RISK, "time-series", server.node(), server.label(), problem));
            }
        }
        return Optional.empty();
    }

    private static boolean hasRules(Value info) {
        return info instanceof Value.Values
                && !listOf(RespConversions.fieldsOf(info).apply("rules")).isEmpty();
    }
}
