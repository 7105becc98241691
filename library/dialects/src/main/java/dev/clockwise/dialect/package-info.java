/**
 * How other systems place keys. {@link dev.clockwise.dialect.Dialects} lists the dialects, and {@link
 * dev.clockwise.dialect.Adoption} leaves one without moving a key. Each system has a class of its name;
 * small clients share the class of their language, such as {@code Python}. The other classes
 * are parts of rules, such as {@code …Points} of rings and {@code …Fill} of tables. To add a dialect:
 *
 * <ol>
 *   <li>Write a class like {@code Folsom} (a ring) or {@code Kafka} (a table), and add it to {@code Dialects.collect}.
 *       A new hash function goes into {@link dev.clockwise.dialect.hash}.
 *   <li>Record what the real program answers in {@code src/test/resources/dialects}, and name the file in {@code
 *       RecordedOwnersTest}. A test against the running program goes into the module {@code peers}.
 *   <li>Run {@code DialectsDocumentTest} of the module {@code cli}. It makes the new text of {@code docs/dialects.md}.
 * </ol>
 */
@NullMarked
package dev.clockwise.dialect;

import org.jspecify.annotations.NullMarked;
