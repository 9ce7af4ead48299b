/** Layers: immutable sorted sequences of versions of items, in the objects of an archive. */
@NullMarked
package dev.stator.storage.archive.layer;

import org.jspecify.annotations.NullMarked;
