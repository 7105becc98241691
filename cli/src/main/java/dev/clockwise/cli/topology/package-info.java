/**
 * The {@code topology} subcommands, listed in {@code TopologyCommand}. Each extends {@code StoreCommand}, reads the
 * store through {@code StoredVersions}, and prints a {@code Report}. {@code ChangeCommand} contains the logic shared by
 * {@code apply} and {@code rollback}, which use the {@code plan} package to compute key movement and to publish.
 * {@code StoreRestorer} publishes instead if the store is behind the servers.
 */
@NullMarked
package dev.clockwise.cli.topology;

import org.jspecify.annotations.NullMarked;
