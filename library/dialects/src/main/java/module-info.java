/** Reproduces other systems' key placement rules (dialects) and diagnoses why two placements disagree. */
module dev.clockwise.dialects {
    requires transitive dev.clockwise.core;
    requires com.dynatrace.hash4j;
    requires static transitive org.jspecify;

    exports dev.clockwise.dialect;
    exports dev.clockwise.dialect.hash;
    exports dev.clockwise.difference;
}
