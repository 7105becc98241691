/** The topology document and its stores. The ZooKeeper client stays on the class path, because its jars share packages. */
@SuppressWarnings({"module"}) // the qualified export names modules that are compiled later
module dev.clockwise.topology {
    requires transitive dev.clockwise.core;
    requires dev.clockwise.dialects;
    requires java.net.http;
    requires org.slf4j;
    requires org.snakeyaml.engine;
    requires tools.jackson.core;
    requires static transitive org.jspecify;

    exports dev.clockwise.topology;
    exports dev.clockwise.topology.document;
    exports dev.clockwise.topology.file;
    exports dev.clockwise.topology.secret;
    exports dev.clockwise.topology.store;
    exports dev.clockwise.topology.text to
            dev.clockwise.imports,
            dev.clockwise.router;
}
