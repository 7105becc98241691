module consumer {
    requires dev.clockwise.core;
    requires dev.clockwise.imports;
    requires dev.clockwise.jdbc;
    requires dev.clockwise.router;
    requires dev.clockwise.spymemcached;
}
