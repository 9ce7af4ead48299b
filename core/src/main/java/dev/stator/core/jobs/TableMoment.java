package dev.stator.core.jobs;

import dev.stator.model.table.TableId;

/**
 * A table as one epoch of the archive has it at a moment.
 *
 * @param atMicros the highest timestamp that is included
 */
public record TableMoment(long epoch, TableId table, long atMicros) {}
