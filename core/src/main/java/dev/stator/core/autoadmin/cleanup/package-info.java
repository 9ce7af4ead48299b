/** Removes what deleted tables leave on nodes: orphan replicas, and the state of ended groups. */
@NullMarked
package dev.stator.core.autoadmin.cleanup;

import org.jspecify.annotations.NullMarked;
