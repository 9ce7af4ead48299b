package dev.stator.protocol.jobs;

import dev.stator.generator.Signed;
import dev.stator.model.table.OldEpoch;
import dev.stator.model.table.TableId;
import java.util.Optional;

/**
 * Identifies a table at a point in time, in one epoch of an archive.
 *
 * @param old empty for the cluster's own archive
 * @param atMicros the highest timestamp that is included
 */
public record RestorePoint(
        Optional<OldEpoch> old, @Signed long epoch, TableId table, @Signed long atMicros) {

    /** Creates a restore point in the cluster's own archive. */
    public RestorePoint(long epoch, TableId table, long atMicros) {
        this(Optional.empty(), epoch, table, atMicros);
    }

    public static RestorePoint of(OldEpoch old, TableId table, long atMicros) {
        return new RestorePoint(Optional.of(old), old.epoch(), table, atMicros);
    }
}
