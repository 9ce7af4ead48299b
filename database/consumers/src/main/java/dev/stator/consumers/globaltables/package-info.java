/** Replicates global tables: sends this region's writes to the others, and verifies them. */
@NullMarked
package dev.stator.consumers.globaltables;

import org.jspecify.annotations.NullMarked;
