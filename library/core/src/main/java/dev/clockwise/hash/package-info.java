/**
 * How a key becomes a position. Start at {@link dev.clockwise.hash.PositionHash}, which takes three steps.
 *
 * <p>{@code HashTag} picks the part of the key. {@code HashFunction} hashes it. {@code DigestCut} picks the bytes of the
 * digest that form the position. {@code Hash4j}, {@code Crc}, {@code Fnv} and {@code JdkDigest} hold the code of the
 * standard functions. The hashes of other systems are in the module {@code clockwise-dialects}.
 */
@NullMarked
package dev.clockwise.hash;

import org.jspecify.annotations.NullMarked;
