package dev.clockwise.server.admin.http;

import dev.clockwise.server.json.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/** An HTTP response from an admin endpoint. Immutable. */
public final class AdminResponse {

    private static final String JSON = "application/json";

    private record ErrorJson(String error) {}

    private final int status;
    private final String contentType;
    private final byte[] body;
    private final byte @Nullable [] gzip;
    private final Map<String, String> headers;

    private AdminResponse(
            int status, String contentType, byte[] body, byte @Nullable [] gzip, Map<String, String> headers) {
        this.status = status;
        this.contentType = contentType;
        this.body = body;
        this.gzip = gzip;
        this.headers = headers;
    }

    /** Creates a response with a JSON document. */
    public static AdminResponse json(int status, Record document) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Json.write(out, document);
        return new AdminResponse(status, JSON, out.toByteArray(), null, Map.of());
    }

    /** Creates a 200 response with a text body. */
    public static AdminResponse text(String contentType, String text) {
        return new AdminResponse(200, contentType, text.getBytes(StandardCharsets.UTF_8), null, Map.of());
    }

    /** Creates a redirect. The location may be relative. */
    public static AdminResponse redirect(String location) {
        return new AdminResponse(307, "text/plain", new byte[0], null, Map.of("Location", location));
    }

    /** Creates a JSON error response. */
    public static AdminResponse error(int status, String message) {
        return json(status, new ErrorJson(message));
    }

    /** Returns a copy with an additional header. */
    public AdminResponse withHeader(String header, String value) {
        Map<String, String> newHeaders = new TreeMap<>(headers);
        newHeaders.put(header, value);
        return new AdminResponse(status, contentType, body, gzip, newHeaders);
    }

    /** Returns a copy that also has a compressed body, for clients that accept gzip. */
    public AdminResponse withGzip() {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(compressed)) {
            out.write(body);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new AdminResponse(status, contentType, body, compressed.toByteArray(), headers);
    }

    public byte @Nullable [] gzip() {
        return gzip;
    }

    public int status() {
        return status;
    }

    public String contentType() {
        return contentType;
    }

    public byte[] body() {
        return body;
    }

    public Map<String, String> headers() {
        return headers;
    }
}
