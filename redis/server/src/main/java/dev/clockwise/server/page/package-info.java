/**
 * The web UI that visualizes key movement. All data is computed in Java; the browser only draws it.
 *
 * <p>{@link dev.clockwise.server.page.MovementDiagram} converts a movement to JSON.
 * {@link dev.clockwise.server.page.Lesson} and {@link dev.clockwise.server.page.LessonRedis} back the interactive
 * lesson. {@link dev.clockwise.server.page.PageFiles} provides the scripts and styles, which are resources of this
 * package; start with {@code stage.js}. The admin server serves the UI, and {@code plan --html} bundles it into one
 * file.
 */
@NullMarked
package dev.clockwise.server.page;

import org.jspecify.annotations.NullMarked;
