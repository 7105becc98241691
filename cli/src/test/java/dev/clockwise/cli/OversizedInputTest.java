package dev.clockwise.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that oversized input is rejected with an error that names the limit, even with {@code -Xmx256m}. */
@Tag("long")
@Tag("cpu-bound")
class OversizedInputTest {

    @TempDir
    Path folder;

    private String write(String name, String head, int parts, IntFunction<String> part, String tail)
            throws IOException {
        Path file = folder.resolve(name);
        try (OutputStream fileStream = Files.newOutputStream(file);
                OutputStream bytes = name.endsWith(".gz") ? new GZIPOutputStream(fileStream) : fileStream;
                Writer out = new BufferedWriter(new OutputStreamWriter(bytes, UTF_8))) {
            out.write(head);
            for (int i = 0; i < parts; i++) {
                out.write(part.apply(i));
            }
            out.write(tail);
        }
        return file.toString();
    }

    private String writeOneNodeTopology() throws IOException {
        return Files.writeString(folder.resolve("one.yaml"), "clockwise: 1\nnodes: [{ id: p }]\n")
                .toString();
    }

    private static String run(int code, String... arguments) throws IOException, InterruptedException {
        List<String> command = ClockwiseJvm.command("-Xmx256m");
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(code);
        return output;
    }

    @Test
    @Tag("exhaustive")
    void rejectsTooManyNodes() throws Exception {
        String json = write(
                "t.json",
                "{\"clockwise\":1,\"nodes\":[",
                1_000_000,
                i -> "{\"id\":\"p" + i + "\"},",
                "{\"id\":\"q\"}]}");
        String yaml = write(
                "t.yaml.gz",
                "clockwise: 1\r\nnodes: []\r\nnext:\r\n nodes:\r\n",
                1_000_001,
                i -> " - id: p" + i + "\r\n",
                "");
        assertThat(run(2, "owner", "-t", json, "k")).contains("at most 1000000 nodes");
        // The 1,000,001st node follows four header lines.
        assertThat(run(2, "owner", "-t", yaml, "k")).contains(":1000005:4: a topology may have at most 1000000 nodes");
    }

    @Test
    @Tag("exhaustive")
    void rejectsTooManyPoints() throws Exception {
        String points = IntStream.range(0, 1000).mapToObj(Integer::toString).collect(Collectors.joining(","));
        String json = write(
                "t.json",
                "{\"clockwise\":1,\"nodes\":[",
                4001,
                i -> "{\"id\":\"p" + i + "\",\"points\":[" + points + "]},",
                "{\"id\":\"q\"}]}");
        String slots = write(
                "t.yaml",
                "clockwise: 1\nplacement: { type: slot-table }\nnodes:\n",
                100,
                i -> "- { id: p" + i + ", slots: 0-999999 }\n",
                "");
        assertThat(run(2, "owner", "-t", json, "k")).contains("at most 4000000 points");
        assertThat(run(2, "owner", "-t", slots, "k")).contains("at most 4000000 points");
    }

    @Test
    void rejectsOversizedDecompressedInput() throws Exception {
        String block = "#".repeat(1 << 20);
        String gzipFile = write("t.gz", "", 300, i -> block, "");
        assertThat(run(2, "owner", "-t", gzipFile, "k")).contains("at most 67108864 bytes");
        assertThat(run(2, "balance", "--nodes", "p", "--keys", gzipFile)).contains("limit of 16777216 bytes");
        assertThat(run(2, "diff", writeOneNodeTopology(), "--owners", gzipFile)).contains("limit of 16777216 bytes");
    }

    @Test
    @Tag("exhaustive")
    void ownersFileIsReadInBoundedMemory() throws Exception {
        String owners = write("owners.tsv", "", 6_000_000, i -> "session:of:a:user:" + i + "\tp\n", "");
        assertThat(run(0, "diff", writeOneNodeTopology(), "--owners", owners))
                .contains("Identical: both sides agree on the owners of 6,000,000 keys");
        String swappedColumnsFile = write("swapped.tsv", "", 2_000_000, i -> "p\tkey:" + i + "\n", "");
        assertThat(run(2, "diff", writeOneNodeTopology(), "--owners", swappedColumnsFile))
                .contains("more than 10,000 owners");
    }
}
