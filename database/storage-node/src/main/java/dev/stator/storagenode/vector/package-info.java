/** The exact search of a partition of a vector index; see docs/adr/indexes.md. */
@NullMarked
package dev.stator.storagenode.vector;

import org.jspecify.annotations.NullMarked;
