package dev.clockwise.router.command;

import dev.clockwise.router.catalog.CommandDiscovery;
import dev.clockwise.router.catalog.ScriptCache;
import dev.clockwise.router.command.session.ClientRegistry;
import dev.clockwise.router.fleet.MoveWaits;
import dev.clockwise.router.hot.KeySampleSink;

/** The state that the command handlers of all event loops share. */
public record SharedCommandState(
        CommandDiscovery discovery,
        ScriptCache scripts,
        ClientRegistry clients,
        MoveWaits waits,
        KeySampleSink samples) {}
