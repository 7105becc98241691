package dev.clockwise.testkit.report;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Writes a row to {@code costs.tsv} for each top-level test class: its name, and its wall time, CPU time and the CPU time
 * of its child processes in milliseconds. The figures assume that a JVM runs one class at a time.
 */
public final class CostListener implements TestExecutionListener {

    private final ReportFile report;
    private final Map<String, ResourceUsage> usageAtStart = new ConcurrentHashMap<>();

    public CostListener() {
        this(ReportFile.named("costs.tsv"));
    }

    CostListener(ReportFile report) {
        this.report = report;
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        if (report.isRequested()) {
            topLevelClassOf(test).ifPresent(name -> usageAtStart.put(name, ResourceUsage.now()));
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        topLevelClassOf(test).ifPresent(name -> {
            ResourceUsage start = usageAtStart.remove(name);
            if (start != null) {
                ResourceUsage cost = ResourceUsage.now().since(start);
                report.append(
                        name,
                        cost.wall().toMillis(),
                        cost.ownCpu().toMillis(),
                        cost.childrenCpu().toMillis());
            }
        });
    }

    /** The ID of a top-level class has two segments: the engine and the class. */
    private static Optional<String> topLevelClassOf(TestIdentifier test) {
        return test.getUniqueIdObject().getSegments().size() == 2
                        && test.getSource().orElse(null) instanceof ClassSource source
                ? Optional.of(source.getClassName())
                : Optional.empty();
    }
}
