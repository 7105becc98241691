package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;

/** Reads code blocks from the manual, and runs those in Java. */
final class ManualExamples {

    private static final Pattern BLOCK = Pattern.compile("```(\\w+)\\n(.*?)\\n *```", Pattern.DOTALL);

    private ManualExamples() {}

    /** Compiles and runs statements in a folder, and returns the comma-separated expressions in {@code values}. */
    static Object[] run(Path folder, String statements, String values) throws Exception {
        String imports = statements.lines().filter(ManualExamples::isImport).collect(Collectors.joining("\n"));
        String code = statements.lines().filter(line -> !isImport(line)).collect(Collectors.joining("\n"));
        String source = imports + "\n" + "public class Snippet {\n  public static Object[] run() throws Exception {\n"
                + code + "\n    return new Object[] {" + values + "};\n  }\n}\n";
        Path file = Files.writeString(folder.resolve("Snippet.java"), source);
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter errors = new StringWriter();
        List<String> options =
                List.of("-cp", System.getProperty("java.class.path", ""), "-d", folder.toString(), "-proc:none");
        boolean compiled = compiler.getTask(
                        errors,
                        null,
                        null,
                        options,
                        null,
                        compiler.getStandardFileManager(null, null, null).getJavaFileObjects(file))
                .call();
        assertThat(compiled).as(errors.toString()).isTrue();
        try (URLClassLoader loader =
                new URLClassLoader(new URL[] {folder.toUri().toURL()}, ManualExamples.class.getClassLoader())) {
            return (Object[]) loader.loadClass("Snippet").getMethod("run").invoke(null);
        }
    }

    private static boolean isImport(String line) {
        return line.strip().startsWith("import ");
    }

    /** Returns a page's code blocks in one language. Blocks inside lists keep their indentation. */
    static List<String> blocks(String page, String language) {
        List<String> blocks = new ArrayList<>();
        Matcher block = BLOCK.matcher(text(page));
        while (block.find()) {
            if (block.group(1).equals(language)) {
                blocks.add(block.group(2));
            }
        }
        return blocks;
    }

    /** Returns the only Java block of a page that contains the given text. */
    static String javaBlock(String page, String text) {
        List<String> matches = blocks(page, "java").stream()
                .filter(block -> block.contains(text))
                .toList();
        assertThat(matches).as("Java blocks of %s with %s", page, text).hasSize(1);
        return matches.get(0);
    }

    static String text(String page) {
        try {
            return Files.readString(ExampleFiles.root().resolve(page));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
