/** Measures the memory and lookup cost of the routing metadata. */
@NullMarked
package dev.stator.benchmarks.metadata;

import org.jspecify.annotations.NullMarked;
