package dev.clockwise.cli.options;

import dev.clockwise.Topology;

/** A topology, with the name that reports give it. */
public record NamedTopology(String name, Topology topology) {}
