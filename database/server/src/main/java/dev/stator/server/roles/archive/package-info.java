/** Connects a process to the object store of its archive, and runs the archive's threads. */
@NullMarked
package dev.stator.server.roles.archive;

import org.jspecify.annotations.NullMarked;
