/**
 * Reading the user's keys. Verbs call {@code KeyLines} for a file or standard input, and {@code Arguments} for the command
 * line. Behind {@code KeyLines}, a {@code BlockReader} cuts the input into blocks of whole lines ({@code KeyBlock}). {@code
 * KeyWorkers} shares the blocks among threads. The verb gets the keys in a {@code KeyBatch}, as bytes.
 *
 * <p>A {@code KeySource} says where keys come from. Unless it is raw, {@code SavedLines} takes them out of saved text and
 * {@code Doubts} warns of what is ambiguous. {@code Fields} writes keys and ids into tab-separated lines, and
 * {@code OwnerLines} reads such lines back.
 */
@NullMarked
package dev.clockwise.cli.keys;

import org.jspecify.annotations.NullMarked;
