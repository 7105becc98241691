/**
 * A topology in a file that the processes of one host share. Start at {@link FileStore}.
 * It polls the file's {@code FileStamp} to see changes.
 * To write, it takes the {@code LockFile} and compares the content. Then {@code FileReplacement} swaps the file in one step.
 * {@link FileRights} gives the new file the rights of the old one.
 */
@NullMarked
package dev.clockwise.topology.file;

import org.jspecify.annotations.NullMarked;
