package dev.clockwise.mover.server;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/** Loops over asynchronous steps without growing the stack or a chain of futures. */
public final class AsyncLoops {
    private AsyncLoops() {}

    public static CompletableFuture<Void> done() {
        return completedFuture(null);
    }

    public static CompletableFuture<Void> repeatWhile(BooleanSupplier condition, Supplier<CompletableFuture<?>> step) {
        CompletableFuture<Void> completion = new CompletableFuture<>();
        continueLoop(condition, step, completion);
        return completion;
    }

    private static void continueLoop(
            BooleanSupplier condition, Supplier<CompletableFuture<?>> step, CompletableFuture<Void> completion) {
        try {
            while (condition.getAsBoolean()) {
                CompletableFuture<?> running = step.get();
                if (!running.isDone() || running.isCompletedExceptionally()) {
                    CompletableFuture<?> unused = running.whenComplete((result, error) -> {
                        if (error == null) {
                            continueLoop(condition, step, completion);
                        } else {
                            completion.completeExceptionally(error);
                        }
                    });
                    return;
                }
            }
            completion.complete(null);
        } catch (RuntimeException | OutOfMemoryError e) {
            completion.completeExceptionally(e);
        }
    }

    public static <T> CompletableFuture<Void> sequentially(
            Collection<T> items, Function<T, CompletableFuture<?>> step) {
        Iterator<T> remaining = List.copyOf(items).iterator();
        return repeatWhile(remaining::hasNext, () -> step.apply(remaining.next()));
    }

    /** Starts all steps immediately. The result fails as soon as one step fails. */
    public static <T> CompletableFuture<Void> concurrently(
            Collection<T> items, Function<T, CompletableFuture<?>> step) {
        CompletableFuture<Void> completion = items.isEmpty() ? done() : new CompletableFuture<>();
        AtomicInteger running = new AtomicInteger(items.size());
        for (T item : items) {
            CompletableFuture<?> unused = step.apply(item).whenComplete((result, error) -> {
                if (error != null) {
                    completion.completeExceptionally(error);
                } else if (running.decrementAndGet() == 0) {
                    completion.complete(null);
                }
            });
        }
        return completion;
    }
}
