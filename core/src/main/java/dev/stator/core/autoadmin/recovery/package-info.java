/** Answers the requests about point-in-time recovery, and begins restores. */
@NullMarked
package dev.stator.core.autoadmin.recovery;

import org.jspecify.annotations.NullMarked;
