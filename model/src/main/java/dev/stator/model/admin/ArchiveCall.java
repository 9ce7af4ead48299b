package dev.stator.model.admin;

import dev.stator.generator.Default;
import dev.stator.generator.Inline;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The calls about the archive and its losses. */
public sealed interface ArchiveCall<A> extends OperatorCall<A> {
    /**
     * @param checkObjects whether the archivist is to check all objects now
     */
    record DescribeArchive(@Default("false") boolean checkObjects)
            implements ArchiveCall<Archive> {}

    /** Gives up a lost backup or window for good. */
    record AcceptLoss(String id) implements ArchiveCall<Archive> {}

    /**
     * @param now on the archivist's clock
     * @param archivist empty until it has reported
     * @param losses earlier releases do not look for them
     */
    record Archive(
            ArchiveState state,
            Optional<String> location,
            Optional<Instant> now,
            @Inline Optional<ArchiveEpoch> epoch,
            @Inline Optional<ArchivistStatus> archivist,
            boolean checking,
            List<ArchivedTable> tables,
            List<SpoolingNode> nodes,
            List<ArchiveFinding> findings,
            @Inline Optional<Losses> losses) {
        /** Returns why the archivist fails. */
        public Optional<String> error() {
            return archivist.flatMap(ArchivistStatus::error);
        }

        /** Returns when all objects were last checked. */
        public Optional<Instant> checked() {
            return archivist.flatMap(ArchivistStatus::checked);
        }
    }

    enum ArchiveState {
        /** None is configured. */
        NONE,
        /** No table has needed it yet. */
        UNUSED,
        /** The archivist has not read the manifest yet. */
        OPENING,
        OPEN
    }

    /**
     * @param epochCause why the epoch before was left
     */
    record ArchiveEpoch(String epoch, Instant epochBegan, Optional<String> epochCause) {}

    record ArchivistStatus(
            Optional<String> error,
            long manifest,
            Optional<Instant> published,
            long layers,
            long storedBytes,
            long wantedBases,
            Optional<Instant> checked) {}

    /**
     * @param table empty for the system group
     */
    record ArchivedTable(
            String table,
            Optional<String> account,
            long days,
            @Inline Optional<RestoreWindow> window) {
        public List<Gap> gaps() {
            return window.map(RestoreWindow::gaps).orElse(List.of());
        }
    }

    record RestoreWindow(Instant earliest, Instant latest, long lagSeconds, List<Gap> gaps) {}

    /**
     * @param to empty until a new base snapshot ends the gap
     */
    record Gap(Instant from, Optional<Instant> to) {}

    /**
     * @param spool empty if the node has not answered
     */
    record SpoolingNode(String node, boolean answers, @Inline Optional<SpoolStatus> spool) {}

    record SpoolStatus(
            long spoolBytes, long spoolAgeSeconds, long lostBytes, Optional<String> error) {}

    record ArchiveFinding(
            String kind, boolean open, Instant found, Optional<String> group, String detail) {}

    /**
     * @param losses only the first ones
     */
    record Losses(long lostBackups, long lostWindows, long shortBackups, List<Loss> losses) {}

    /**
     * @param kind BACKUP, WINDOW or SHORT_BACKUP
     */
    record Loss(
            String kind,
            String id,
            Optional<String> account,
            Optional<String> table,
            String detail) {}
}
