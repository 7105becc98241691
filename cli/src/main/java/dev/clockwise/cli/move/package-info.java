/**
 * The verb {@code move}. {@code MoveCommand} runs the steps: plan, pre-flight, question, move. {@code GoalOptions} says which
 * topology is wanted, and {@code ThrottleOption} how fast. {@code MoveProgress} describes how it goes on. <b>The text is made in
 * {@code MoveText}</b>, the JSON in {@code MoveJson}. The module {@code mover} does the work.
 */
@NullMarked
package dev.clockwise.cli.move;

import org.jspecify.annotations.NullMarked;
