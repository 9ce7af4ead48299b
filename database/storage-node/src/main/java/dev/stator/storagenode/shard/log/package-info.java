/** The bounds on a shard's logs in memory, and its records on their way to the WAL. */
@NullMarked
package dev.stator.storagenode.shard.log;

import org.jspecify.annotations.NullMarked;
