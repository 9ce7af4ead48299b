/** What the routing metadata costs. */
@NullMarked
package dev.stator.benchmarks.metadata;

import org.jspecify.annotations.NullMarked;
