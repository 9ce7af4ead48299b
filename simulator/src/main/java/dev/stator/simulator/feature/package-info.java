/** Draws the features of a history, and counts which pairs of them were tested together. */
@NullMarked
package dev.stator.simulator.feature;

import org.jspecify.annotations.NullMarked;
