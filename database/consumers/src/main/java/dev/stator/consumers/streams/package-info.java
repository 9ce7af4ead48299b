/**
 * What triggers and global tables share: following a stream's shards, with leases and checkpoints.
 */
@NullMarked
package dev.stator.consumers.streams;

import org.jspecify.annotations.NullMarked;
