package dev.clockwise.imports;

import dev.clockwise.topology.document.Place;

/** A server of HAProxy: its name, the address as spelled, and its options. */
record HaproxyServer(Place place, String name, Word address, HaproxySettings.ServerOptions options) {}
