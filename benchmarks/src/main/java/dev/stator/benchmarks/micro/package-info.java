/**
 * JMH benchmarks of single steps of a request. They measure time and, with {@code -prof gc},
 * allocation.
 */
@NullMarked
package dev.stator.benchmarks.micro;

import org.jspecify.annotations.NullMarked;
