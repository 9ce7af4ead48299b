/** {@code stator admin upgrade-check}: compares a cluster with what earlier checks found. */
@NullMarked
package dev.stator.tools.upgrade;

import org.jspecify.annotations.NullMarked;
