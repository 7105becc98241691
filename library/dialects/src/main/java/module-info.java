/** The placement rules of other systems, and why two of them disagree. */
module dev.clockwise.dialects {
    requires transitive dev.clockwise.core;
    requires com.dynatrace.hash4j;
    requires static transitive org.jspecify;

    exports dev.clockwise.dialect;
    exports dev.clockwise.dialect.hash;
    exports dev.clockwise.difference;
}
