/**
 * How verbs talk to the user. {@code Terminal} holds the three streams. Print lines for people with its methods {@code
 * line}, {@code tell} and {@code warn}: they escape control characters. {@code Output} takes raw bytes for programs.
 * {@code Table}, {@code Panels}, {@code Bars} and {@code Styled} lay text out. {@code Phase} and {@code Progress} show
 * that work goes on. A verb returns an {@code Exit} code, or throws a {@code Fault} with one line for the user.
 */
@NullMarked
package dev.clockwise.cli.terminal;

import org.jspecify.annotations.NullMarked;
