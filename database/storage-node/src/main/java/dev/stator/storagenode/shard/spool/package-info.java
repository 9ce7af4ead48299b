/** What a shard gives the spool besides entries: the watermarks of its leaders, and full copies. */
@NullMarked
package dev.stator.storagenode.shard.spool;

import org.jspecify.annotations.NullMarked;
