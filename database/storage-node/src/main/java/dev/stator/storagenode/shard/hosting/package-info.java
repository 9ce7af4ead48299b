/** Opens, creates and drops the replicas of a shard, and answers for those that are gone. */
@NullMarked
package dev.stator.storagenode.shard.hosting;

import org.jspecify.annotations.NullMarked;
