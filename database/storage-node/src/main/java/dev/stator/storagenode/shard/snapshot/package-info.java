/**
 * Copies rows between the members of a group: a whole replica as a snapshot, or damaged ranges as a
 * repair.
 */
@NullMarked
package dev.stator.storagenode.shard.snapshot;

import org.jspecify.annotations.NullMarked;
