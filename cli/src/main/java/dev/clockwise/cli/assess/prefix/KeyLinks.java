package dev.clockwise.cli.assess.prefix;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The pairs of key groups that work together only if they are sharded alike, in bounded memory. Not thread-safe. */
final class KeyLinks {
    private static final int MAX_LINKS = 20_000;

    /**
     * Keys that work together only if neither is sharded, or both are.
     *
     * @param tag the group of their common hash tag. If it is sharded, both keys are, because they follow the tag
     * @param batch whether the keys are written in one batch, which needs the same prefix for both
     */
    private record Link(
            PrefixTree first, PrefixTree second, @Nullable PrefixTree tag, boolean batch) {}

    /** The links, each with an example. */
    private final Map<Link, String> links = new LinkedHashMap<>();

    void addTagged(PrefixTree first, PrefixTree second, PrefixTree tag, Supplier<String> example) {
        add(new Link(first, second, tag, false), example);
    }

    void addBatch(PrefixTree first, PrefixTree second, Supplier<String> example) {
        add(new Link(first, second, null, true), example);
    }

    private void add(Link link, Supplier<String> example) {
        if (link.first.equals(link.second)) {
            return;
        }
        if (links.size() < MAX_LINKS) {
            links.computeIfAbsent(link, unused -> example.get());
        } else if (!links.containsKey(link)) {
            keepTogether(link, example);
        }
    }

    private static void keepTogether(Link link, Supplier<String> example) {
        link.first.own.keepTogether("used with other keys", example);
        link.second.own.keepTogether("used with other keys", example);
    }

    /** Returns the prefixes whose groups one application writes together, so that they can only be sharded as a whole. */
    Set<PrefixTree> batchPrefixes(PrefixTree root) {
        return links.keySet().stream()
                .filter(Link::batch)
                .map(link -> root.commonAncestor(link.first, link.second))
                .collect(Collectors.toSet());
    }

    /** Keeps the keys of each link together that the prefixes would break. Returns whether there was one. */
    boolean resolveBroken(List<String> sharded) {
        List<Link> broken =
                links.keySet().stream().filter(link -> isBroken(link, sharded)).toList();
        for (Link link : broken) {
            String example = Objects.requireNonNull(links.remove(link));
            keepTogether(link, () -> example);
        }
        return !broken.isEmpty();
    }

    private static boolean isBroken(Link link, List<String> sharded) {
        Optional<String> first = prefixOf(link.first, sharded);
        Optional<String> second = prefixOf(link.second, sharded);
        if (link.batch) {
            return !first.equals(second);
        }
        return first.isPresent() != second.isPresent()
                && (link.tag == null || prefixOf(link.tag, sharded).isEmpty());
    }

    private static Optional<String> prefixOf(PrefixTree group, List<String> sharded) {
        return sharded.stream().filter(group.prefix::startsWith).findAny();
    }
}
