/** Answers the requests about point-in-time recovery, and begins restores. */
@NullMarked
package dev.stator.controlplane.autoadmin.recovery;

import org.jspecify.annotations.NullMarked;
