package dev.clockwise.imports;

import dev.clockwise.topology.document.Place;

/** An HAProxy server: its name, its address as written, and its options. */
record HaproxyServer(Place place, String name, Word address, HaproxySettings.ServerOptions options) {}
