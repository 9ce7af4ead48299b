package dev.stator.storageengine.changelog;

import java.util.OptionalLong;

/**
 * The status of a change log.
 *
 * @param bytes the size on disk
 * @param oldestMillis the wall clock at which the oldest entry was written; empty if there is none
 * @param filesOverBudget how many files were deleted early since the node started
 * @param damagedBlocks how many damaged blocks were found since the node started
 */
public record ChangeLogStatus(
        long bytes,
        int files,
        OptionalLong oldestMillis,
        long filesOverBudget,
        int damagedBlocks) {}
