/** Follows a stream through the Streams API, for any sink: lineage, cursors and trimmed records. */
@NullMarked
package dev.stator.core.consumer;

import org.jspecify.annotations.NullMarked;
