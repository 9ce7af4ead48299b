/** A node's data directory: its lock, its identity, and the opening and sizing of its files. */
@NullMarked
package dev.stator.server.startup.directory;

import org.jspecify.annotations.NullMarked;
