package dev.stator.storageengine.changelog;

import java.util.OptionalLong;

/**
 * What a change log says of itself.
 *
 * @param bytes on disk
 * @param oldestMillis the wall clock at which the oldest entry was written; none where it is empty
 * @param filesOverBudget how many files went before their time, in this run of the node
 * @param damagedBlocks how many were met, in this run of the node
 */
public record ChangeLogStatus(
        long bytes,
        int files,
        OptionalLong oldestMillis,
        long filesOverBudget,
        int damagedBlocks) {}
