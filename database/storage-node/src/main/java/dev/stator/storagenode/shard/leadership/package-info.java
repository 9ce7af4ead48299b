/** Decides whether a shard may lead, and moves leaderships to other nodes. */
@NullMarked
package dev.stator.storagenode.shard.leadership;

import org.jspecify.annotations.NullMarked;
