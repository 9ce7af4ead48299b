/** The format of log objects, in which nodes hand their records to the archivist. */
@NullMarked
package dev.stator.storage.archive.log;

import org.jspecify.annotations.NullMarked;
