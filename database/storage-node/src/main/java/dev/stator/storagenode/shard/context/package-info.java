/**
 * What all parts of a shard share: the time, the view of the other nodes, and the schedule of
 * ticks.
 */
@NullMarked
package dev.stator.storagenode.shard.context;

import org.jspecify.annotations.NullMarked;
