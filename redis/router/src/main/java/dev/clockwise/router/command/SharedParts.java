package dev.clockwise.router.command;

import dev.clockwise.router.catalog.LearnedCommands;
import dev.clockwise.router.command.session.Clients;
import dev.clockwise.router.fleet.MoveWaits;
import dev.clockwise.router.hot.KeySamples;

/** What the command code of all event loops shares. */
public record SharedParts(LearnedCommands learned, Clients clients, MoveWaits waits, KeySamples samples) {}
