/** Hot keys: each event loop samples its commands, and a near cache answers the reads of the keys that it is given. */
@NullMarked
package dev.clockwise.router.hot;

import org.jspecify.annotations.NullMarked;
