/** The requests of other regions, and those of the replicator of global tables. */
@NullMarked
package dev.stator.router.operations.globaltables;

import org.jspecify.annotations.NullMarked;
