package dev.clockwise.cli.trial;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * One command or one transaction on one key.
 *
 * @param lines what is sent; the reply to the last line counts
 * @param effect what Redis does to a key with these items
 */
record Action(List<String> lines, Function<List<String>, Effect> effect) {

    record Effect(List<String> reply, List<String> items) {}

    static Action of(String line, Function<List<String>, Effect> effect) {
        return new Action(List.of(line), effect);
    }

    static Action delete(String key) {
        return of("DEL " + key, items -> new Effect(List.of(items.isEmpty() ? "0" : "1"), List.of()));
    }

    /** The list must have an item. */
    static Action pop(String key) {
        return of(
                "BLPOP " + key + " 0", items -> new Effect(List.of(key, items.get(0)), items.subList(1, items.size())));
    }

    static Action transaction(Action first, Action second) {
        return new Action(List.of("MULTI", first.lines.get(0), second.lines.get(0), "EXEC"), items -> {
            Effect one = first.effect.apply(items);
            Effect two = second.effect.apply(one.items());
            return new Effect(
                    Stream.concat(one.reply().stream(), two.reply().stream()).toList(), two.items());
        });
    }
}
