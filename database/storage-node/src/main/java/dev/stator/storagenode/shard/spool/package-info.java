/** What a shard gives the spool besides entries: the marks of its leaders, and bases. */
@NullMarked
package dev.stator.storagenode.shard.spool;

import org.jspecify.annotations.NullMarked;
