/** Reads the tables out of the directories of stopped nodes, without a quorum. */
@NullMarked
package dev.stator.server.recover;

import org.jspecify.annotations.NullMarked;
