/**
 * Reading the user's keys. Verbs call {@code KeyLines} for a file or standard input, and {@code Arguments} for the command
 * line. Behind {@code KeyLines}, a {@code BlockReader} cuts the input into blocks of whole lines ({@code KeyBlock}). {@code
 * KeyWorkers} shares the blocks among threads. The verb gets the keys in a {@code KeyBatch}, as bytes.
 */
@NullMarked
package dev.clockwise.cli.keys;

import org.jspecify.annotations.NullMarked;
