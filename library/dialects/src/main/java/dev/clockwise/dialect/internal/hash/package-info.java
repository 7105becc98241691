/**
 * Hash functions used by other systems. {@link dev.clockwise.dialect.internal.hash.DialectHashes} declares them, and the other
 * classes implement them. The standard functions are in {@link dev.clockwise.hash.HashFunction}.
 *
 * <p>A new hash needs a constant in {@code DialectHashes}, an independent implementation in the tests'
 * {@code DialectHashOracles}, two checksums in {@code DialectHashPlacementTest} and a row in
 * {@code specs/formats/topology-v1.md}.
 */
@NullMarked
package dev.clockwise.dialect.internal.hash;

import org.jspecify.annotations.NullMarked;
