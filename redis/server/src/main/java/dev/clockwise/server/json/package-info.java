/**
 * The JSON of reports and admin replies. A document is a record, which {@code Json} writes and reads. The records in this
 * package give keys, shares and topologies the same fields in every document.
 */
@NullMarked
package dev.clockwise.server.json;

import org.jspecify.annotations.NullMarked;
