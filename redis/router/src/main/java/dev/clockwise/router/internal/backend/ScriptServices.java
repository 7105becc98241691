package dev.clockwise.router.internal.backend;

import dev.clockwise.router.internal.catalog.ScriptRegistry;
import dev.clockwise.router.internal.script.GuardMode;
import dev.clockwise.router.internal.script.RouterScripts;

/** What a backend needs to load and run scripts. */
public record ScriptServices(RouterScripts known, ScriptRegistry registry, GuardMode guardMode) {}
