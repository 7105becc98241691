/** Test support shared by all modules: seeded property tests, real third-party servers, and network fault injection. */
@NullMarked
package dev.clockwise.testkit;

import org.jspecify.annotations.NullMarked;
