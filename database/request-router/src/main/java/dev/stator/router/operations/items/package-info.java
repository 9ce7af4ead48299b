/** Reads and writes of single items, and batches of them. */
@NullMarked
package dev.stator.router.operations.items;

import org.jspecify.annotations.NullMarked;
