package dev.clockwise.cli.trial;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A command or transaction on one key, together with its expected effect.
 *
 * @param commands the commands to send; only the reply to the last one is checked
 * @param effect computes the expected result from the items that the key holds before the operation
 */
record KeyOperation(List<String> commands, Function<List<String>, Effect> effect) {

    /** The expected reply, flattened, and the items that the key holds afterward. */
    record Effect(List<String> reply, List<String> items) {}

    static KeyOperation of(String command, Function<List<String>, Effect> effect) {
        return new KeyOperation(List.of(command), effect);
    }

    static KeyOperation delete(String key) {
        return of("DEL " + key, items -> new Effect(List.of(items.isEmpty() ? "0" : "1"), List.of()));
    }

    /** Returns a BLPOP. The list must not be empty, or the command would block. */
    static KeyOperation pop(String key) {
        return of(
                "BLPOP " + key + " 0", items -> new Effect(List.of(key, items.get(0)), items.subList(1, items.size())));
    }

    static KeyOperation transaction(KeyOperation first, KeyOperation second) {
        return new KeyOperation(List.of("MULTI", first.commands.get(0), second.commands.get(0), "EXEC"), items -> {
            Effect firstEffect = first.effect.apply(items);
            Effect secondEffect = second.effect.apply(firstEffect.items());
            return new Effect(
                    Stream.concat(firstEffect.reply().stream(), secondEffect.reply().stream())
                            .toList(),
                    secondEffect.items());
        });
    }
}
