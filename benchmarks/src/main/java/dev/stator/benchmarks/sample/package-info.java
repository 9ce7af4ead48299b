/** The items that the benchmarks write and read. */
@NullMarked
package dev.stator.benchmarks.sample;

import org.jspecify.annotations.NullMarked;
