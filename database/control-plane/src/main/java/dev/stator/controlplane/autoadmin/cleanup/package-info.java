/** Removes what deleted tables leave on nodes: orphan replicas, and the state of ended groups. */
@NullMarked
package dev.stator.controlplane.autoadmin.cleanup;

import org.jspecify.annotations.NullMarked;
