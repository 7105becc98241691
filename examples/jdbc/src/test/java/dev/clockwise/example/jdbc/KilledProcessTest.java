package dev.clockwise.example.jdbc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.example.jdbc.Catalog.Phase;
import dev.clockwise.example.jdbc.Databases.Interceptor;
import dev.clockwise.example.jdbc.demo.Demo;
import java.io.BufferedReader;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Sends SIGKILL to a JVM that is writing to H2 files with the demo's settings, and resumes its migration. */
@Tag("long")
class KilledProcessTest {

    private static final int IDS = 300;
    private static final int KILL_AT_STEP = 30;

    @ParameterizedTest
    @EnumSource(names = {"COPYING", "CLEANING"})
    void acknowledgedWritesSurviveAndTheMigrationResumes(Phase phase, @TempDir Path directory) throws Exception {
        Model model;
        try (Databases databases = open(directory)) {
            databases.reset(Databases.THREE);
            model = new Model(databases.startProcess(Interceptor.NONE).table(), IDS);
        }

        List<String> lines = new ArrayList<>();
        Process child = ChildJvm.start(Application.class, directory, phase.name());
        try (BufferedReader output = child.inputReader(UTF_8)) {
            int linesInPhase = 0;
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                lines.add(line);
                if (line.equals(phase.name()) && ++linesInPhase == KILL_AT_STEP) {
                    child.toHandle().destroyForcibly(); // unlike the Process's method, this keeps the output readable
                }
            }
            assertThat(child.waitFor()).as("exit status after %s", lines).isEqualTo(128 + 9);
        } finally {
            child.destroyForcibly().waitFor();
        }
        for (String line : lines) {
            String[] words = line.split(" ", 3);
            if (words[0].equals("sent")) {
                model.send(Long.parseLong(words[1]), words[2]);
            } else if (words[0].equals("acknowledged")) {
                model.acknowledge(Long.parseLong(words[1]), words[2]);
            }
        }

        try (Databases databases = open(directory)) {
            assertThat(databases.catalog().load().phase()).isEqualTo(phase);
            Resharder process = databases.startProcess(Interceptor.NONE);
            model.checkScan(process.table());
            Databases.finish(process);
            model.checkStored(databases, Databases.FOUR);
        }
    }

    private static Databases open(Path directory) {
        return new Databases(8, name -> Demo.url(directory.resolve(name)));
    }

    /** Writes between the steps. It takes only some steps of the last phase that it enters, so no kill comes too late. */
    static final class Application {

        private Application() {}

        public static void main(String[] arguments) throws SQLException {
            Phase lastPhase = Phase.valueOf(arguments[0]);
            Databases databases = open(Path.of(System.getProperty("java.io.tmpdir")));
            Resharder process = databases.startProcess(Interceptor.NONE);
            ShardedTable table = process.table();
            process.start(Databases.FOUR);
            Random random = new Random(1);
            int stepsInLastPhase = 0;
            for (int write = 0; write < 100_000; write++) {
                Phase phase = databases.catalog().load().phase();
                System.out.println(phase);
                if (phase != lastPhase || stepsInLastPhase++ < KILL_AT_STEP + 5) {
                    process.step();
                }
                long id = random.nextInt(IDS);
                boolean exists = table.find(id).isPresent();
                String name = exists && random.nextBoolean() ? Model.ABSENT : "child" + write;
                System.out.println("sent " + id + " " + name);
                Model.apply(table, id, exists, name);
                System.out.println("acknowledged " + id + " " + name);
            }
        }
    }
}
