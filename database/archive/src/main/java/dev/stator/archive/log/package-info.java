/** The format of log objects, in which nodes hand their records to the archiver. */
@NullMarked
package dev.stator.archive.log;

import org.jspecify.annotations.NullMarked;
