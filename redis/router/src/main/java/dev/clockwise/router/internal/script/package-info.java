/** Keeps clients' Lua scripts, and wraps them so that the router learns which keys they use. */
@NullMarked
package dev.clockwise.router.internal.script;

import org.jspecify.annotations.NullMarked;
