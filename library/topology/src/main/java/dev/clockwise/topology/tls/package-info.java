/** Reads PEM certificates and keys with the JDK alone, for the etcd client and the router's listeners. */
@NullMarked
package dev.clockwise.topology.tls;

import org.jspecify.annotations.NullMarked;
