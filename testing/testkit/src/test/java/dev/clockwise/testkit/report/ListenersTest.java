package dev.clockwise.testkit.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.clockwise.testkit.ProcessTree;
import dev.clockwise.testkit.Waits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

class ListenersTest {

    private static final Duration CHILD_CPU = Duration.ofMillis(100);

    @TempDir
    private Path folder = Path.of("");

    @Test
    void everySkipIsReportedWithItsReason() throws IOException {
        assertThat(run(SkipListener::new, SkippedCases.class, SkippedClass.class))
                .containsExactlyInAnyOrder(
                        SkippedCases.class.getName() + "#disabled\tnot today",
                        SkippedCases.class.getName() + "#aborted\tno peer found",
                        SkippedClass.class.getName() + "\tno server");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void costOfAClassIncludesAChildProcessThatHasExited() throws IOException {
        assertThat(run(CostListener::new, BusyChild.class)).singleElement().satisfies(row -> {
            String[] fields = row.split("\t", -1);
            assertThat(fields).hasSize(4).startsWith(BusyChild.class.getName());
            assertThat(Long.parseLong(fields[3])).isGreaterThanOrEqualTo(CHILD_CPU.toMillis());
        });
    }

    private List<String> run(Function<ReportFile, TestExecutionListener> listener, Class<?>... classes)
            throws IOException {
        Path report = folder.resolve("report.tsv");
        LauncherConfig withoutServices = LauncherConfig.builder()
                .enableTestExecutionListenerAutoRegistration(false)
                .build();
        LauncherFactory.create(withoutServices)
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(Stream.of(classes)
                                        .map(DiscoverySelectors::selectClass)
                                        .toList())
                                .build(),
                        listener.apply(new ReportFile(report)));
        return Files.readAllLines(report);
    }

    static class SkippedCases {
        @Test
        void passes() {}

        @Test
        @Disabled("not today")
        void disabled() {}

        @Test
        void aborted() {
            assumeTrue(false, "no peer\nfound");
        }
    }

    static class SkippedClass {
        @BeforeAll
        static void requireServer() {
            abort("no server");
        }

        @Test
        void neverRuns() {}
    }

    static class BusyChild {
        @Test
        void spins() throws IOException {
            Process child = new ProcessBuilder("sh", "-c", "while :; do :; done").start();
            try {
                Waits.until(() -> child.info().totalCpuDuration().orElseThrow().compareTo(CHILD_CPU) >= 0);
            } finally {
                new ProcessTree(child).kill();
            }
        }
    }
}
