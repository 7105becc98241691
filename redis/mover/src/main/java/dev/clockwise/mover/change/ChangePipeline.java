package dev.clockwise.mover.change;

import dev.clockwise.mover.preflight.PreflightFinding;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Takes a {@link Change} from its description to its publication: surveys the servers, runs the checks of the
 * {@link CheckTable}, asks for confirmation, and surveys again after a prompt. Methods block. Not thread-safe.
 */
public final class ChangePipeline {
    private final ServerAccess access;
    private final boolean force;
    private final Consumer<String> warnings;
    private final Consumer<String> notes;
    private ServerSurvey servers;

    /**
     * Creates a pipeline for one command.
     *
     * @param warnings receives a line for each problem that {@code force} overrides
     * @param notes receives a line for each problem that never stops a change
     */
    public ChangePipeline(ServerAccess access, boolean force, Consumer<String> warnings, Consumer<String> notes) {
        this.access = access;
        this.force = force;
        this.warnings = warnings;
        this.notes = notes;
        this.servers = new ServerSurvey(access, force);
    }

    /** Returns whether the servers of the next topology have seen a newer one than the store has. */
    public boolean isStoreBehind(Change change) {
        return StoreChecks.isBehind(change, servers);
    }

    /**
     * Runs {@code publish} if the checks and the operator approve the change.
     *
     * @throws IllegalArgumentException if a check stops the change; the message is one line for the user
     */
    public Review.Verdict run(Change change, Review review, Runnable publish) {
        Set<String> reported = new HashSet<>();
        check(change, reported);
        // A plan that starts from an edit that routers refuse would show keys moving, although none do.
        boolean showsPlan =
                ServedOwnersChecks.findServedIfUndone(change, servers).isEmpty();
        Review.Verdict verdict = decide(showsPlan ? review : Review.of(List::of, review.confirm()), force, () -> {
            servers = new ServerSurvey(access, force);
            check(change, reported);
        });
        if (verdict == Review.Verdict.APPROVED) {
            publish.run();
            ServedOwnersChecks.record(change, servers);
        }
        return verdict;
    }

    /** Reviews a change that needs no topology store, such as a move within a Redis Cluster. */
    public static Review.Verdict decide(Review review, boolean force) {
        return decide(review, force, () -> {});
    }

    private static Review.Verdict decide(Review review, boolean force, Runnable afterPrompt) {
        List<PreflightFinding> findings = review.show().get();
        if (findings.stream().anyMatch(finding -> finding.level() == PreflightFinding.Level.REFUSED)) {
            return Review.Verdict.REFUSED;
        }
        if (!force && findings.stream().anyMatch(finding -> finding.level() == PreflightFinding.Level.RISK)) {
            return Review.Verdict.NEEDS_FORCE;
        }
        Review.Consent consent = review.confirm().get();
        if (consent == Review.Consent.GIVEN_AT_PROMPT) {
            afterPrompt.run();
            PreflightFinding.requireConfirmed(findings, review.repeat().get());
        }
        return consent == Review.Consent.WITHHELD ? Review.Verdict.DECLINED : Review.Verdict.APPROVED;
    }

    /** Runs the table's checks, and reports the problems that do not stop the change, unless they are known. */
    private void check(Change change, Set<String> reported) {
        Map<String, CheckTable.Effect> accepted = new LinkedHashMap<>();
        for (CheckTable.Row row : CheckTable.rowsFor(change.kind())) {
            for (Problem problem : row.check().run(change, servers)) {
                CheckTable.Effect effect = row.effectOf(problem);
                boolean isForceable = effect == CheckTable.Effect.NEEDS_FORCE;
                if (effect == CheckTable.Effect.REFUSE || (isForceable && !force)) {
                    throw new IllegalArgumentException(problem.toMessage(isForceable, describeNoChange(change)));
                }
                if (effect != CheckTable.Effect.NONE) {
                    accepted.put(problem.text(), effect);
                }
            }
        }
        accepted.keySet().removeIf(text -> !reported.add(text));
        accepted.forEach((text, effect) -> {
            if (effect == CheckTable.Effect.NEEDS_FORCE) {
                warnings.accept("warning: " + text);
            } else {
                notes.accept("note: " + text);
            }
        });
    }

    private static String describeNoChange(Change change) {
        return switch (change.kind()) {
            case MOVE, CLEANUP, CANCEL, RECOVER -> "nothing was changed";
            case APPLY, ROLLBACK, CREATE, RESTORE -> "nothing was written";
        };
    }
}
