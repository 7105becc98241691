package dev.clockwise.server.page;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The files of the page: one by one for a server, or all in one for a plan. Stateless. */
public final class PageFiles {

    /** What the served page may load: its own files and answers. No text can become markup, except through lit-html. */
    public static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
            + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
            + " require-trusted-types-for 'script'; trusted-types lit-html";

    private static final String LIT = "/META-INF/resources/webjars/lit-html/3.3.2/lit-html.js";

    /** The modules that the lesson and a plan share. */
    private static final List<String> STAGE = List.of("lit-html.js", "motion.js", "parts.js", "ring.js", "stage.js");

    /** Lines that are only a comment, and indentation. */
    private static final Pattern UNREAD = Pattern.compile("(?m)^ *(//.*|/\\*.*\\*/)\\n|^ +");

    private PageFiles() {}

    /** The names of the files that {@link #index} and {@link #fleet} load. */
    public static List<String> names() {
        return Stream.concat(
                        STAGE.stream(),
                        Stream.of(
                                "lesson.js",
                                "scenes.js",
                                "cache.js",
                                "changes.js",
                                "fleet.js",
                                "fleet-wheel.js",
                                "fleet-nodes.js",
                                "fleet-panels.js",
                                "fleet.css",
                                "server.js",
                                "page.css",
                                "icon.svg"))
                .toList();
    }

    /** The lesson's HTML. It passes to the scripts whether they must ask for a token, and whether there is a {@link LessonRedis}. */
    public static String index(boolean token, boolean redis) {
        return read("index.html")
                .replace("{{token}}", Boolean.toString(token))
                .replace("{{redis}}", Boolean.toString(redis));
    }

    /** The HTML of the fleet view. It has the lesson's frame, and its own script and styles. */
    public static String fleet(boolean token) {
        return index(token, false)
                .replace("see why keys barely move", "your fleet")
                .replace("<script", "<link rel=\"stylesheet\" href=\"page/fleet.css\">\n<script")
                .replace("page/lesson.js", "page/fleet.js");
    }

    /** The text of a file. Our scripts and styles come without their comment lines and indentation. */
    public static String read(String name) {
        try (InputStream in = PageFiles.class.getResourceAsStream(name.equals("lit-html.js") ? LIT : name)) {
            String text = new String(Objects.requireNonNull(in, name).readAllBytes(), UTF_8);
            if (name.equals("lit-html.js")) {
                return text.replaceAll("//# sourceMappingURL=.*", ""); // we do not ship the map
            }
            return name.endsWith(".js") || name.endsWith(".css")
                    ? UNREAD.matcher(text).replaceAll("")
                    : text;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The media type of a file. */
    public static String type(String name) {
        return switch (name.substring(name.lastIndexOf('.') + 1)) {
            case "js" -> "text/javascript; charset=utf-8";
            case "css" -> "text/css; charset=utf-8";
            case "svg" -> "image/svg+xml";
            default -> "text/html; charset=utf-8";
        };
    }

    /** One HTML file that shows a plan and loads nothing. {@code plan.js} reads the JSON. */
    public static String plan(String json) {
        String modules = Stream.concat(STAGE.stream(), Stream.of("plan.js"))
                .map(name -> "\"page/" + name + "\": \"" + inside(name) + "\"")
                .collect(Collectors.joining(",\n"));
        // The nonce is a digest of the JSON: the JSON cannot contain it, and the same plan gives the same file.
        return read("plan.html")
                .replace(
                        "{{nonce}}",
                        UUID.nameUUIDFromBytes(json.getBytes(UTF_8)).toString())
                .replace("{{icon}}", inside("icon.svg"))
                .replace("{{style}}", read("page.css"))
                .replace("{{modules}}", modules)
                .replace("{{plan}}", json.replace("<", "\\u003c"));
    }

    /** A file as a data URL. Such a module has no folder, so it imports by the names in the import map. */
    private static String inside(String name) {
        byte[] bytes = read(name).replace(" from './", " from 'page/").getBytes(UTF_8);
        return "data:" + type(name).replace(" ", "") + ";base64,"
                + Base64.getEncoder().encodeToString(bytes);
    }
}
