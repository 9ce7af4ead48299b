/**
 * Compares the replicas of each partition with each other, and repairs the one that differs from
 * two others.
 */
@NullMarked
package dev.stator.storagenode.shard.scrub;

import org.jspecify.annotations.NullMarked;
