package dev.clockwise.router.internal.command;

import dev.clockwise.router.internal.catalog.CommandDiscovery;
import dev.clockwise.router.internal.command.session.ClientRegistry;
import dev.clockwise.router.internal.fleet.MoveWaits;
import dev.clockwise.router.internal.hot.KeySampleSink;
import dev.clockwise.router.internal.script.RouterScripts;

/** The state that the command handlers of all event loops share. */
public record SharedCommandState(
        CommandDiscovery discovery,
        RouterScripts scripts,
        ClientRegistry clients,
        MoveWaits waits,
        KeySampleSink samples) {}
