/**
 * JSON output that the command and the server share. {@link Json} is the writer.
 * {@link ExplanationJson} writes how a key finds its owner.
 * {@link PublicAddress} removes the secrets from an address before it is shown.
 * Reading JSON is the job of package {@code document}.
 */
@NullMarked
package dev.clockwise.topology.json;

import org.jspecify.annotations.NullMarked;
