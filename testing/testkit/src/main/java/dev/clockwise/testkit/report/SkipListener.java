package dev.clockwise.testkit.report;

import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/** Writes a row to {@code skips.tsv} for each test or class that is disabled or fails an assumption: its name and why. */
public final class SkipListener implements TestExecutionListener {

    private final ReportFile report;

    public SkipListener() {
        this(ReportFile.named("skips.tsv"));
    }

    SkipListener(ReportFile report) {
        this.report = report;
    }

    @Override
    public void executionSkipped(TestIdentifier test, String reason) {
        report.append(nameOf(test), reason);
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (result.getStatus() == TestExecutionResult.Status.ABORTED) {
            String reason = result.getThrowable().map(Throwable::getMessage).orElse("no reason was given");
            report.append(nameOf(test), reason.replaceFirst("^Assumption failed: ", ""));
        }
    }

    private static String nameOf(TestIdentifier test) {
        TestSource source = test.getSource().orElse(null);
        if (source instanceof MethodSource method) {
            return method.getClassName() + "#" + method.getMethodName();
        }
        return source instanceof ClassSource type ? type.getClassName() : test.getDisplayName();
    }
}
