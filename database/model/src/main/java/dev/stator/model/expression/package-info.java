/** Parses and evaluates conditions, key conditions, updates and projections. */
@NullMarked
package dev.stator.model.expression;

import org.jspecify.annotations.NullMarked;
