package dev.clockwise.cli.load;

import static dev.clockwise.cli.load.JsonFields.items;
import static dev.clockwise.cli.load.JsonFields.number;
import static dev.clockwise.cli.load.JsonFields.text;

import dev.clockwise.topology.document.Value.Mapping;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What one router answers at {@code /hot}.
 *
 * @param time by the router's clock
 * @param rates commands a second for the keys of each node, by its id
 * @param sent how many calls have gone to each node
 */
public record RouterLoad(Instant time, Map<String, Double> rates, Map<String, Double> sent, List<BusyKey> keys) {

    static RouterLoad of(Mapping answer) {
        Map<String, Double> rates = new LinkedHashMap<>();
        Map<String, Double> sent = new LinkedHashMap<>();
        for (Mapping node : items(answer, "nodes")) {
            rates.put(text(node, "id"), number(node, "commandsPerSecond"));
            sent.put(text(node, "id"), number(node, "sent"));
        }
        return new RouterLoad(
                Instant.parse(text(answer, "time")),
                rates,
                sent,
                items(answer, "keys").stream().map(RouterLoad::key).toList());
    }

    private static BusyKey key(Mapping key) {
        byte[] name = name(key);
        String since = text(key, "hotSince");
        return new BusyKey(
                name,
                name == null ? 0 : (long) number(key, "keyLength"),
                text(key, "digest"),
                text(key, "node"),
                number(key, "readsPerSecond"),
                number(key, "writesPerSecond"),
                number(key, "partOfNode"),
                since.equals("null") ? null : Instant.parse(since),
                text(key, "remedy"),
                key.require("a key", "cached").truth("cached"));
    }

    private static byte @Nullable [] name(Mapping key) {
        if (key.find("keyBase64") != null) {
            return Base64.getDecoder().decode(text(key, "keyBase64"));
        }
        return key.find("key") == null ? null : text(key, "key").getBytes(StandardCharsets.UTF_8);
    }
}
