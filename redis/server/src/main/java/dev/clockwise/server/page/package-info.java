/**
 * The page on which people see keys move. Java works out every fact, and the browser only draws.
 *
 * <p>{@link dev.clockwise.server.page.Frame} turns a movement into the JSON that is drawn. {@link
 * dev.clockwise.server.page.Lesson} is the small ring that the scenes teach with, and {@link
 * dev.clockwise.server.page.LessonRedis} runs their real commands. {@link
 * dev.clockwise.server.page.PageFiles} holds the scripts and the style, which are this package's resources: begin at
 * {@code stage.js}. The admin serves all of it, and {@code plan --html} writes it into one file.
 */
@NullMarked
package dev.clockwise.server.page;

import org.jspecify.annotations.NullMarked;
