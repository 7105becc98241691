/**
 * The verb {@code explain}. Its report is the library's {@link dev.clockwise.Explanation}. {@code ExplainCommand} asks for
 * it, and {@code ExplainText} prints it. The JSON is written by {@code ExplanationJson} in the module {@code topology},
 * because the router's admin gives the same answer.
 */
@NullMarked
package dev.clockwise.cli.explain;

import org.jspecify.annotations.NullMarked;
