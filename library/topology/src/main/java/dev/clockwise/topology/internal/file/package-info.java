/**
 * Stores a topology in a file shared by the processes of one host. Start with {@link FileStore}, which detects changes
 * by polling the file's {@code FileStamp}. To write, it acquires the {@code LockFile}, checks that the content is
 * unchanged, and replaces the file with {@code AtomicFile}. {@link FilePermissions} copies the old file's
 * permissions to the new one.
 */
@NullMarked
package dev.clockwise.topology.internal.file;

import org.jspecify.annotations.NullMarked;
