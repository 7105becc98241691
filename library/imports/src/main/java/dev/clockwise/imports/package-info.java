/**
 * Imports other systems' configurations as topologies. Start with {@link Configuration}. A configuration contains
 * {@link Pool}s, each of which provides a topology and {@link Remark}s about what was not imported.
 *
 * <p>{@code ConfigurationReader} first extracts the configuration from a terminal {@code Transcript} or Kubernetes
 * {@code Manifest}. Each system has an importer, such as
 * {@code TwemproxyImporter}, registered in {@link Format}. An importer parses a {@code ConfigText} into pools and
 * selects their dialect. The dialects themselves are implemented in the {@code dialects} module.
 */
@NullMarked
package dev.clockwise.imports;

import org.jspecify.annotations.NullMarked;
