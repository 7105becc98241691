/** Topologies, placements, movement and balance. No I/O and no threads. */
@SuppressWarnings({"module"}) // the qualified export names a module that is compiled later
module dev.clockwise.core {
    requires com.dynatrace.hash4j;
    requires static transitive org.jspecify;

    exports dev.clockwise;
    exports dev.clockwise.hash;
    exports dev.clockwise.load;
    exports dev.clockwise.placement;
    exports dev.clockwise.planner;
    exports dev.clockwise.movement to
            dev.clockwise.dialects;
}
