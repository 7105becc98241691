/**
 * The hash functions of other systems. {@link dev.clockwise.dialect.hash.DialectHashes} names them all; the other
 * classes hold their code. The standard functions are in {@link dev.clockwise.hash.HashFunction}.
 *
 * <p>A new hash needs a constant in {@code DialectHashes}, a second implementation in the tests' {@code
 * DialectHashOracles}, two checksums in {@code DialectHashPlacementTest} and a row in {@code
 * docs/formats/topology-v1.md}.
 */
@NullMarked
package dev.clockwise.dialect.hash;

import org.jspecify.annotations.NullMarked;
