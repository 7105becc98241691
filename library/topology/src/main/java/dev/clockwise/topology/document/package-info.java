/**
 * Topologies as YAML or JSON. Start at {@link TopologyDocument}: it reads and writes them.
 * Text becomes {@code Tokens}, tokens become a tree of {@link Value}, and {@code TopologyReader} makes the topology.
 * Each type of placement has one {@code PlacementFormat}. Add a new one to {@code PlacementFormats}.
 * {@link SettingsDocument} (strict) and {@link ForeignDocument} (lenient) read other documents into the same tree.
 * Every error is a {@link DocumentException}: one line that names its {@link Place}.
 */
@NullMarked
package dev.clockwise.topology.document;

import org.jspecify.annotations.NullMarked;
