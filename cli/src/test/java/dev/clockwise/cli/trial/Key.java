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
 * One key and what it may hold. One client at a time takes it, so each reply is known beforehand.
 *
 * <p>A write with an unknown outcome leaves two possibilities, and its bytes may still arrive. Nobody takes such a key
 * until it is settled. The last check accepts both.
 */
final class Key {

    /** The errors which promise that nothing was done. */
    private static final Pattern REFUSED = Pattern.compile("-(NODEDOWN|BUSY|OVERLOADED|TRYAGAIN|EXECABORT) ");

    static final String UNKNOWN = "-OUTCOMEUNKNOWN ";

    final String name;
    final Kind kind;

    private final AtomicBoolean taken = new AtomicBoolean();
    private List<List<String>> possible;
    private boolean inDoubt;

    Key(String name, Kind kind, List<String> items) {
        this.name = name;
        this.kind = kind;
        possible = List.of(items);
    }

    boolean take() {
        return taken.compareAndSet(false, true);
    }

    void giveBack() {
        taken.set(inDoubt);
    }

    /** No write on it can arrive any more. So one read reports what it holds, and clients may take it again. */
    void settle(TestClient owner) throws IOException {
        Action read = kind.read(name);
        assertThat(judge(read, owner.call(read.lines().get(0)))).isEmpty();
        inDoubt = false;
        giveBack();
    }

    boolean isInDoubt() {
        return inDoubt;
    }

    List<String> items() {
        return possible.get(0);
    }

    /** Learns from a reply. Returns what is wrong with it. */
    Optional<String> judge(Action action, String reply) {
        if (REFUSED.matcher(reply).lookingAt()) {
            return Optional.empty();
        }
        List<Action.Effect> effects = possible.stream().map(action.effect()).toList();
        if (reply.startsWith(UNKNOWN)) {
            possible = Stream.concat(possible.stream(), effects.stream().map(Action.Effect::items))
                    .distinct()
                    .toList();
            inDoubt |= possible.size() > 1;
            return Optional.empty();
        }
        List<String> seen = kind.ordered(Replies.flat(reply));
        List<List<String>> left = effects.stream()
                .filter(effect -> kind.ordered(effect.reply()).equals(seen))
                .map(Action.Effect::items)
                .toList();
        if (left.isEmpty()) {
            inDoubt = true;
            return Optional.of(action.lines() + " gave " + end(seen) + ", and not "
                    + effects.stream().map(effect -> end(effect.reply())).collect(Collectors.joining(" or ")));
        }
        possible = left;
        return Optional.empty();
    }

    private static String end(List<String> reply) {
        int hidden = Math.max(0, reply.size() - 20);
        return (hidden > 0 ? hidden + " words and " : "") + reply.subList(hidden, reply.size());
    }
}
