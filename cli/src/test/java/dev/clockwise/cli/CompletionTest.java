package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Types command lines into an interactive bash that has sourced the completion script, and presses Tab. */
class CompletionTest {

    @TempDir
    private static Path folder = Path.of("");

    @BeforeAll
    static void writeFiles() throws IOException {
        String printArguments = "clockwise() { echo \"$*\"; }\nunset HISTFILE\n";
        Files.writeString(folder.resolve("rc"), CommandRun.of("completion").text() + printArguments);
        Files.createFile(folder.resolve("topology.yaml"));
        Files.createFile(folder.resolve("my keys.txt"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            bala                         | balance
            plan --repl                  | plan --replace
            topology hist                | topology history
            balance -t topol             | balance -t topology.yaml
            balance -t topology          | balance -t topology.yaml
            move --topology=topol        | move --topology=topology.yaml
            topology show -t topol       | topology show -t topology.yaml
            topology apply -t a topol    | topology apply -t a topology.yaml
            plan a.yaml topol            | plan a.yaml topology.yaml
            diff topol                   | diff topology.yaml
            adopt topol                  | adopt topology.yaml
            import topol                 | import topology.yaml
            balance --keys my            | balance --keys my keys.txt
            assess --log my              | assess --log my keys.txt
            balance --placement rendez   | balance --placement rendezvous
            move --placement=igni        | move --placement=ignite
            import --format twem         | import --format twemproxy
            check --accept one-c         | check --accept one-copy
            plan --ask loop              | plan --ask loopback
            topology apply --ask loop    | topology apply --ask loopback
            up --log js                  | up --log json
            up --read-from rep           | up --read-from replica
            dialects gua                 | dialects guava
            """)
    void tabCompletesTheLastWord(String typed, String completed) throws IOException, InterruptedException {
        Path input = Files.writeString(folder.resolve("input"), "clockwise " + typed + "\t\n");
        ProcessBuilder shell = new ProcessBuilder("bash", "--rcfile", "rc", "+m", "-i")
                .directory(folder.toFile())
                .redirectInput(input.toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        shell.environment().put("INPUTRC", "/dev/null");
        Process bash = shell.start();
        String output = new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(bash.waitFor()).isZero();
        assertThat(output.lines()).last().isEqualTo(completed);
    }
}
