/** What all codecs share: feature levels, common fields and checksums. */
@NullMarked
package dev.stator.protocol.encoding;

import org.jspecify.annotations.NullMarked;
