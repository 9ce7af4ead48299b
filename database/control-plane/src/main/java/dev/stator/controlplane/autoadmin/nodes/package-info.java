/**
 * Adds, drains, replaces and removes nodes, raises the feature level, and answers the other calls
 * of {@code stator admin}. {@code NodeAdmin} is the entry point.
 */
@NullMarked
package dev.stator.controlplane.autoadmin.nodes;

import org.jspecify.annotations.NullMarked;
