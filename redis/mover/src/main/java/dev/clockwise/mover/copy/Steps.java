package dev.clockwise.mover.copy;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/** Loops over steps that end later. Neither the stack nor a chain of futures grows with the number of steps. */
final class Steps {
    private Steps() {}

    static CompletableFuture<Void> done() {
        return completedFuture(null);
    }

    static CompletableFuture<Void> repeatWhile(BooleanSupplier more, Supplier<CompletableFuture<?>> step) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        goOn(more, step, over);
        return over;
    }

    private static void goOn(BooleanSupplier more, Supplier<CompletableFuture<?>> step, CompletableFuture<Void> over) {
        try {
            while (more.getAsBoolean()) {
                CompletableFuture<?> running = step.get();
                if (!running.isDone() || running.isCompletedExceptionally()) {
                    CompletableFuture<?> unused = running.whenComplete((result, problem) -> {
                        if (problem == null) {
                            goOn(more, step, over);
                        } else {
                            over.completeExceptionally(problem);
                        }
                    });
                    return;
                }
            }
            over.complete(null);
        } catch (RuntimeException | OutOfMemoryError e) {
            over.completeExceptionally(e);
        }
    }

    static <T> CompletableFuture<Void> oneByOne(Collection<T> items, Function<T, CompletableFuture<?>> step) {
        Iterator<T> rest = List.copyOf(items).iterator();
        return repeatWhile(rest::hasNext, () -> step.apply(rest.next()));
    }

    /** Begins all steps now. It fails with the first step that fails. */
    static <T> CompletableFuture<Void> sideBySide(Collection<T> items, Function<T, CompletableFuture<?>> step) {
        CompletableFuture<Void> over = items.isEmpty() ? done() : new CompletableFuture<>();
        AtomicInteger running = new AtomicInteger(items.size());
        for (T item : items) {
            CompletableFuture<?> unused = step.apply(item).whenComplete((result, problem) -> {
                if (problem != null) {
                    over.completeExceptionally(problem);
                } else if (running.decrementAndGet() == 0) {
                    over.complete(null);
                }
            });
        }
        return over;
    }
}
