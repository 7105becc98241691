/**
 * Reads the configurations of other systems as topologies. Start at {@link Configuration}.
 * A configuration has {@link Pool}s. Each gives a topology, and {@link Remark}s about what was left out.
 * {@code ConfigurationReader} first unwraps a file: from a terminal ({@code Transcript}) or a ConfigMap ({@code Manifest}).
 * {@code NearMiss} names files that people supply by mistake.
 * Each system has one importer, such as {@code TwemproxyImporter}. Add a new one to {@link Format}.
 * An importer reads a {@code Source}, as lines of {@code Word}s or as a tree of YAML or JSON, and fills pools.
 * It only names the dialect. The rule that places keys is in module {@code dialects}.
 */
@NullMarked
package dev.clockwise.imports;

import org.jspecify.annotations.NullMarked;
