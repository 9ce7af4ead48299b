/** Calls other regions, and hosts the replicator of global tables. */
@NullMarked
package dev.stator.server.roles.globaltables;

import org.jspecify.annotations.NullMarked;
