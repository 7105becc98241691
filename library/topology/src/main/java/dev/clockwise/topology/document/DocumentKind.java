package dev.clockwise.topology.document;

/** Whose document is read. This decides how strict the reader is, and what its errors may show. */
enum DocumentKind {
    /** Strict. Errors show the text that is wrong. */
    TOPOLOGY,
    /** Strict. Errors show no text that could be a secret. */
    SETTINGS,
    /** Lenient: see {@link ForeignDocument}. */
    FOREIGN
}
