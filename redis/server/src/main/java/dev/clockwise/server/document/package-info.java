/**
 * The router's configuration file. {@code ServerDocument} holds the {@code AdminSettings} and one
 * {@code ClusterSettings} per fleet. {@code ServerDocumentReader} and {@code ClusterSettingsReader} parse them, using
 * {@code Section} for field access.
 */
@NullMarked
package dev.clockwise.server.document;

import org.jspecify.annotations.NullMarked;
