/** A spymemcached client that routes keys by a Clockwise topology and applies topology changes while running. */
@SuppressWarnings({"requires-automatic", "requires-transitive-automatic"}) // spymemcached has no module descriptor
module dev.clockwise.spymemcached {
    requires transitive dev.clockwise.topology;
    requires transitive spymemcached;
    requires static transitive org.jspecify;

    exports dev.clockwise.spymemcached;
}
