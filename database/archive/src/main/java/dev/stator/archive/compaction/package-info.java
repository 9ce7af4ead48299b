/** The archivist: folds log objects into layers, merges and checks them, and deletes the old. */
@NullMarked
package dev.stator.archive.compaction;

import org.jspecify.annotations.NullMarked;
