package dev.clockwise.cli.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The expected value of one key. A client acquires the key before using it, so every reply is predictable.
 *
 * <p>After a write with an unknown outcome, the key is <em>in doubt</em>: it has several possible values, and the write
 * may still reach the server. No client can acquire it until it is resolved. The final check accepts any possible
 * value.
 */
final class ModelKey {

    /** Matches the errors that guarantee that the command was not executed. */
    private static final Pattern NOT_EXECUTED_ERROR =
            Pattern.compile("-(NODEDOWN|BUSY|OVERLOADED|TRYAGAIN|EXECABORT) ");

    static final String OUTCOME_UNKNOWN = "-OUTCOMEUNKNOWN ";

    final String name;
    final KeyType type;

    private final AtomicBoolean acquired = new AtomicBoolean();
    private List<List<String>> possibleValues;
    private boolean inDoubt;

    ModelKey(String name, KeyType type, List<String> items) {
        this.name = name;
        this.type = type;
        possibleValues = List.of(items);
    }

    boolean tryAcquire() {
        return acquired.compareAndSet(false, true);
    }

    /** Makes the key available to other clients, unless it is in doubt. */
    void release() {
        acquired.set(inDoubt);
    }

    /** Reads the actual value from the owner and releases the key. No earlier write may still be in flight. */
    void resolveByReading(TestClient owner) throws IOException {
        KeyOperation read = type.read(name);
        assertThat(checkReply(read, owner.call(read.commands().get(0)))).isEmpty();
        inDoubt = false;
        release();
    }

    boolean isInDoubt() {
        return inDoubt;
    }

    List<String> items() {
        return possibleValues.get(0);
    }

    /** Updates the possible values from a reply. Returns a violation if none of them explains the reply. */
    Optional<String> checkReply(KeyOperation operation, String reply) {
        if (NOT_EXECUTED_ERROR.matcher(reply).lookingAt()) {
            return Optional.empty();
        }
        List<KeyOperation.Effect> effects =
                possibleValues.stream().map(operation.effect()).toList();
        if (reply.startsWith(OUTCOME_UNKNOWN)) {
            possibleValues = Stream.concat(
                            possibleValues.stream(), effects.stream().map(KeyOperation.Effect::items))
                    .distinct()
                    .toList();
            inDoubt |= possibleValues.size() > 1;
            return Optional.empty();
        }
        List<String> actual = type.normalizeOrder(RespCalls.flatten(reply));
        List<List<String>> matchingValues = effects.stream()
                .filter(effect -> type.normalizeOrder(effect.reply()).equals(actual))
                .map(KeyOperation.Effect::items)
                .toList();
        if (matchingValues.isEmpty()) {
            inDoubt = true;
            return Optional.of(operation.commands() + " returned " + abbreviate(actual) + " instead of "
                    + effects.stream().map(effect -> abbreviate(effect.reply())).collect(Collectors.joining(" or ")));
        }
        possibleValues = matchingValues;
        return Optional.empty();
    }

    private static String abbreviate(List<String> reply) {
        int omitted = Math.max(0, reply.size() - 20);
        return (omitted > 0 ? omitted + " elements and " : "") + reply.subList(omitted, reply.size());
    }
}
