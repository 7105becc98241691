package dev.clockwise.router.command.aggregate;

import dev.clockwise.router.backend.ClientContext;
import dev.clockwise.router.catalog.LearnedCommands;
import dev.clockwise.wire.reply.InfoReply;
import dev.clockwise.wire.resp.Value;
import dev.clockwise.wire.resp.ValueParser;
import io.netty.buffer.ByteBuf;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The reply to INFO. Counters are summed, and fields that follow from them are computed again. A figure that has no sum
 * is left out, and so is a fact in which the nodes differ. One node's reply stays whole. Stateless.
 */
final class InfoText {

    /** The sections whose numbers describe one server, even if all nodes happen to agree. */
    private static final Set<String> FIGURES = Set.of("# Clients", "# Memory", "# Stats", "# CPU");

    private static final Pattern SUMMED = Pattern.compile(
            "(connected|blocked|tracking|pubsub|watching)_clients|maxclients|used_memory(_[a-z_]+)?(?<!_perc|_human|_time)|used_cpu_.*"
                    + "|total_(?!system|.*_time).*|instantaneous_(ops_per_sec|.*_kbps)|rejected_connections|(expired|evicted)_(keys|subkeys|clients)"
                    + "|keyspace_(hits|misses)|lazyfree.*_objects|rdb_changes_since_last_save|aof_(current|base)_size|connected_slaves");

    /** One node that is loading or saving counts for all. */
    private static final Pattern LARGEST = Pattern.compile("(async_)?loading|.*_in_progress");

    private static final Pattern SMALLEST = Pattern.compile("uptime_in_.*|rdb_last_save_time");
    private static final Pattern NUMBER = Pattern.compile("-?[0-9]{1,20}(\\.[0-9]{1,20})?");
    private static final Pattern COUNTERS = Pattern.compile("db[0-9]+|(cmd|error)stat_.*");

    private InfoText() {}

    /**
     * What these nodes say.
     *
     * @param down how many others could not be asked
     */
    static ByteBuf merged(ByteBuf[] replies, int down, ClientContext client) {
        List<String> texts = new ArrayList<>();
        for (ByteBuf reply : replies) {
            if (ValueParser.parse(reply) instanceof Value.Text text) {
                texts.add(text.toString());
            }
        }
        String all = "# Clockwise\r\nclockwise_nodes:" + (replies.length + down) + "\r\nclockwise_nodes_down:" + down
                + "\r\n" + merged(texts);
        return client.writing(out -> out.text(all));
    }

    static String merged(List<String> texts) {
        Map<String, Map<String, List<String>>> sections = new LinkedHashMap<>();
        for (String text : texts) {
            InfoReply.parseSections(text).forEach((section, fields) -> {
                Map<String, List<String>> values = sections.computeIfAbsent(section, absent -> new LinkedHashMap<>());
                fields.forEach((name, found) -> values.computeIfAbsent(name, absent -> new ArrayList<>())
                        .addAll(found));
            });
        }
        StringBuilder all = new StringBuilder();
        sections.forEach((section, fields) -> {
            all.append(section.isEmpty() ? "" : "\r\n" + section + "\r\n");
            fields.forEach((name, values) -> {
                String value = texts.size() == 1 ? values.get(0) : together(section, fields, name);
                all.append(value == null ? "" : name + ":" + value + "\r\n");
            });
        });
        return all.toString();
    }

    /** The value of a field for all nodes; null if it has none. */
    private static @Nullable String together(String section, Map<String, List<String>> fields, String name) {
        List<String> values = fields.getOrDefault(name, List.of());
        if (values.isEmpty()) {
            return null;
        } else if (name.endsWith("_human")) {
            String bytes = together(section, fields, name.substring(0, name.length() - "_human".length()));
            return bytes == null || !NUMBER.matcher(bytes).matches() ? null : human(Double.parseDouble(bytes));
        } else if (COUNTERS.matcher(name).matches()) {
            return counters(values);
        } else if (name.equals("redis_version")) {
            return Collections.min(values, LearnedCommands.BY_VERSION);
        } else if (name.endsWith("_status") && values.contains("err")) {
            return "err";
        } else if (values.stream().allMatch(value -> NUMBER.matcher(value).matches())) {
            List<BigDecimal> numbers = values.stream().map(BigDecimal::new).toList();
            if (name.equals("maxmemory") && values.contains("0")) {
                return "0"; // one node has no limit
            } else if (name.equals("maxmemory") || SUMMED.matcher(name).matches()) {
                return numbers.stream().reduce(BigDecimal.ZERO, BigDecimal::add).toPlainString();
            } else if (LARGEST.matcher(name).matches()) {
                return Collections.max(numbers).toPlainString();
            } else if (SMALLEST.matcher(name).matches()) {
                return Collections.min(numbers).toPlainString();
            }
        }
        boolean isFigure = (FIGURES.contains(section) && values.get(0).matches("-?[0-9.]+%?"))
                || values.get(0).matches("[^,=]+=[0-9.]+(,.*)?");
        return !isFigure && values.stream().distinct().count() == 1 ? values.get(0) : null;
    }

    /** The sum of values such as {@code keys=3,expires=1,avg_ttl=0} or {@code calls=2,usec=9,usec_per_call=4.50}. */
    private static String counters(List<String> values) {
        Map<String, BigDecimal> sums = new LinkedHashMap<>();
        for (String value : values) {
            Map<String, BigDecimal> own = new LinkedHashMap<>();
            for (String pair : value.split(",", -1)) {
                String[] parts = pair.split("=", 2);
                if (parts.length == 2 && NUMBER.matcher(parts[1]).matches()) {
                    own.put(parts[0], new BigDecimal(parts[1]));
                }
            }
            own.computeIfPresent("avg_ttl", (name, ttl) -> ttl.multiply(own.getOrDefault("expires", BigDecimal.ZERO)));
            own.forEach((name, number) ->
                    sums.merge(name, number, name.endsWith("_max") ? BigDecimal::max : BigDecimal::add));
        }
        sums.computeIfPresent("avg_ttl", (name, total) -> mean(total, sums.get("expires"), 0));
        sums.computeIfPresent(
                "usec_per_call",
                (name, unused) -> mean(sums.getOrDefault("usec", BigDecimal.ZERO), sums.get("calls"), 2));
        return sums.entrySet().stream()
                .map(each -> each.getKey() + "=" + each.getValue().toPlainString())
                .collect(Collectors.joining(","));
    }

    private static BigDecimal mean(BigDecimal total, @Nullable BigDecimal count, int digits) {
        return total.divide(
                count == null || count.signum() == 0 ? BigDecimal.ONE : count, digits, RoundingMode.HALF_EVEN);
    }

    /** Bytes as Redis shows them. */
    private static String human(double bytes) {
        int unit = 0;
        double shown = bytes;
        while (shown >= 1024 && unit < 5) {
            shown /= 1024;
            unit++;
        }
        return String.format(Locale.ROOT, unit == 0 ? "%.0f" : "%.2f", shown) + "BKMGTP".charAt(unit);
    }
}
