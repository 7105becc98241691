/** Reads the configurations of other systems as topologies. */
module dev.clockwise.imports {
    requires transitive dev.clockwise.topology;
    requires dev.clockwise.dialects;
    requires static transitive org.jspecify;

    exports dev.clockwise.imports;
}
