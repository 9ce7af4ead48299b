/**
 * Reads and writes items as CSV. A header {@code name:TYPE} gives the type of a column; where there
 * is none, the type is guessed from all its cells, so that nothing is lost.
 */
@NullMarked
package dev.stator.interchange.csv;

import org.jspecify.annotations.NullMarked;
