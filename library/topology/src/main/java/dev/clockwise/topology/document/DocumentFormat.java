package dev.clockwise.topology.document;

import dev.clockwise.topology.internal.text.Whitespace;

/** The syntax of a topology document. Both formats have the same fields. */
public enum DocumentFormat {
    /** YAML 1.2, without anchors, tags and merge keys. */
    YAML,
    /** JSON (RFC 8259). */
    JSON;

    /**
     * Detects the format of a document: JSON if its first non-whitespace character is an opening brace, otherwise YAML.
     */
    public static DocumentFormat of(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c != ' ' && c != '\n' && c != '\r' && c != '\t' && c != '\ufeff' && !Whitespace.isNoBreakSpace(c)) {
                return c == '{' ? JSON : YAML;
            }
        }
        return YAML;
    }
}
