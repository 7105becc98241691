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

/**
 * The static files of the web UI. They are served individually by the admin server, or bundled into one HTML file by
 * {@code plan --html}.
 */
public final class PageFiles {

    /** The policy that restricts pages to same-origin resources and lets only lit-html create markup from strings. */
    public static final String CONTENT_SECURITY_POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self';"
                    + " connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
                    + " require-trusted-types-for 'script'; trusted-types lit-html";

    private static final String LIT_HTML_RESOURCE = "/META-INF/resources/webjars/lit-html/3.3.2/lit-html.js";

    /** The JavaScript modules shared by the interactive tutorial and the plan page. */
    private static final List<String> SHARED_MODULES =
            List.of("lit-html.js", "motion.js", "parts.js", "ring.js", "stage.js");

    private static final Pattern COMMENTS_AND_INDENTATION =
            Pattern.compile("(?m)^ *(//.*|/\\*.*\\*/|/\\*+(\\n *\\* .*)+\\n *\\*/)\\n|^ +");

    private PageFiles() {}

    /** Returns the names of the files that {@link #tutorialHtml} and {@link #fleetHtml} load. */
    public static List<String> names() {
        return Stream.concat(
                        SHARED_MODULES.stream(),
                        Stream.of(
                                "lesson.js",
                                "scenes.js",
                                "cache.js",
                                "chosen-key.js",
                                "changes.js",
                                "hot-key.js",
                                "java.js",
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

    /**
     * Returns the HTML of the interactive tutorial.
     *
     * @param requiresToken whether the admin API requires a token
     * @param hasRedis whether a {@link LessonRedis} is available
     */
    public static String tutorialHtml(boolean requiresToken, boolean hasRedis) {
        return read("index.html")
                .replace("{{token}}", Boolean.toString(requiresToken))
                .replace("{{redis}}", Boolean.toString(hasRedis));
    }

    /**
     * Returns the HTML of the fleet view, which reuses the tutorial's template with a different script and stylesheet.
     */
    public static String fleetHtml(boolean requiresToken) {
        return tutorialHtml(requiresToken, false)
                .replace("see why keys barely move", "your fleet")
                .replace("<script", "<link rel=\"stylesheet\" href=\"page/fleet.css\">\n<script")
                .replace("page/lesson.js", "page/fleet.js");
    }

    /**
     * Returns the content of a file. Comment lines and indentation are stripped from Clockwise's scripts and styles.
     */
    public static String read(String name) {
        try (InputStream in =
                PageFiles.class.getResourceAsStream(name.equals("lit-html.js") ? LIT_HTML_RESOURCE : name)) {
            String text = new String(Objects.requireNonNull(in, name).readAllBytes(), UTF_8);
            if (name.equals("lit-html.js")) {
                return text.replaceAll("//# sourceMappingURL=.*", ""); // the source map is not shipped
            }
            return name.endsWith(".js") || name.endsWith(".css")
                    ? COMMENTS_AND_INDENTATION.matcher(text).replaceAll("")
                    : text;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static String mediaType(String name) {
        return switch (name.substring(name.lastIndexOf('.') + 1)) {
            case "js" -> "text/javascript; charset=utf-8";
            case "css" -> "text/css; charset=utf-8";
            case "svg" -> "image/svg+xml";
            default -> "text/html; charset=utf-8";
        };
    }

    /** Returns a self-contained HTML page for a plan. {@code plan.js} reads the embedded JSON. */
    public static String planHtml(String json) {
        String modules = Stream.concat(SHARED_MODULES.stream(), Stream.of("plan.js"))
                .map(name -> "\"page/" + name + "\": \"" + dataUrl(name) + "\"")
                .collect(Collectors.joining(",\n"));
        // Derive the nonce from the JSON, so that the JSON cannot contain it and the output is reproducible.
        return read("plan.html")
                .replace(
                        "{{nonce}}",
                        UUID.nameUUIDFromBytes(json.getBytes(UTF_8)).toString())
                .replace("{{icon}}", dataUrl("icon.svg"))
                .replace("{{style}}", read("page.css"))
                .replace("{{modules}}", modules)
                .replace("{{plan}}", json.replace("<", "\\u003c"));
    }

    /**
     * Encodes a file as a data URL. Relative imports do not work in data URLs, so they are rewritten to use the import
     * map.
     */
    private static String dataUrl(String name) {
        byte[] bytes = read(name).replace(" from './", " from 'page/").getBytes(UTF_8);
        return "data:" + mediaType(name).replace(" ", "") + ";base64,"
                + Base64.getEncoder().encodeToString(bytes);
    }
}
