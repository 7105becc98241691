/** A spymemcached client that follows a topology. */
@SuppressWarnings({"requires-automatic", "requires-transitive-automatic"}) // that library has no module descriptor
module dev.clockwise.spymemcached {
    requires transitive dev.clockwise.topology;
    requires transitive spymemcached;
    requires static transitive org.jspecify;

    exports dev.clockwise.spymemcached;
}
