package dev.stator.controlplane.autoadmin.context;

import dev.stator.model.table.OldEpoch;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admin.TermEnd;
import dev.stator.protocol.archive.ArchiveAssignment.Pin;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.archive.ArchiveStatus.Window;
import dev.stator.protocol.archive.RestorableSpans.Loss;
import dev.stator.protocol.jobs.RestorePoint;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What is known of an epoch that the cluster reads, and does not write.
 *
 * @param contents empty until a store has answered
 * @param error why the check makes no progress; that says nothing about the objects
 * @param servedRequest the last check request after which all objects were read
 */
public record EpochCheck(Optional<Contents> contents, String error, long servedRequest) {
    public static final EpochCheck NONE = new EpochCheck(Optional.empty(), "", 0);

    /**
     * Identifies an epoch.
     *
     * @param cluster empty for this cluster
     */
    public record Id(String cluster, long epoch) {
        public static Id of(RestorePoint restorePoint) {
            return new Id(
                    restorePoint.old().map(OldEpoch::cluster).orElse(""), restorePoint.epoch());
        }
    }

    /**
     * Asks for the check of an epoch.
     *
     * @param locations the locations to search, the preferred one first
     * @param manifest the first location with this manifest or a later one is used. If there is
     *     none, or this is zero, the location with the latest manifest is used
     * @param pins the restore points of the epoch's backups
     */
    public record Order(Id id, List<String> locations, long manifest, List<Pin> pins) {}

    /** What the locations have of the epoch. */
    public sealed interface Contents {}

    /** No location has an intact manifest of the epoch. */
    public record Missing(String cause) implements Contents {}

    /**
     * The contents of an epoch that was found.
     *
     * @param isChecked whether the run files were read too, and not only the manifest
     * @param pins for each pin of the order, why it is lost; an empty string if it is intact
     * @param absentPins the lost pins that the manifest does not know
     */
    public record Found(
            OldEpoch where,
            boolean isChecked,
            ArchiveStatus.Manifest manifest,
            Map<TableId, Window> windows,
            List<Loss> losses,
            Map<Pin, String> pins,
            Set<Pin> absentPins,
            List<TermEnd> ends)
            implements Contents {}

    public Optional<Found> found() {
        return contents.filter(Found.class::isInstance).map(Found.class::cast);
    }

    /** Returns a result that treats the error as the loss of the entire epoch. */
    public EpochCheck asMissing() {
        return new EpochCheck(Optional.of(new Missing(error)), error, servedRequest);
    }

    /** Returns whether every object was read, or is known to be missing. */
    public boolean isComplete() {
        return contents.isPresent() && found().map(Found::isChecked).orElse(true);
    }
}
