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
 * @param error why the check does not get on; that says nothing about the objects
 * @param servedRequest the last demand after which all objects were read
 */
public record EpochCheck(Optional<Contents> contents, String error, long servedRequest) {
    public static final EpochCheck NONE = new EpochCheck(Optional.empty(), "", 0);

    /**
     * @param cluster empty for the own one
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
     * @param locations where it may lie, the preferred one first
     * @param manifest the first place with this manifest or a later one counts; without such a
     *     place, or with zero, the one with the latest manifest
     * @param pins the moments of its backups
     */
    public record Order(Id id, List<String> locations, long manifest, List<Pin> pins) {}

    /** What the places have of the epoch. */
    public sealed interface Contents {}

    /** No place has a sound manifest of it. */
    public record Missing(String cause) implements Contents {}

    /**
     * @param isChecked whether the parts were read too, and not the manifest alone
     * @param pins for each pin of the order why it is lost, or the empty text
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

    /** Takes the error for the loss of the whole epoch. */
    public EpochCheck asMissing() {
        return new EpochCheck(Optional.of(new Missing(error)), error, servedRequest);
    }

    /** Returns whether every object was read, or is known to be missing. */
    public boolean isComplete() {
        return contents.isPresent() && found().map(Found::isChecked).orElse(true);
    }
}
