/** The bounds on a shard's logs in memory, and its records on their way to the WAL. */
@NullMarked
package dev.stator.core.node.log;

import org.jspecify.annotations.NullMarked;
