package dev.stator.core.wire;

import dev.stator.generator.Tag;
import java.util.List;

/**
 * What the cluster has promised to restore, and cannot.
 *
 * @param backups the number of lost backups
 * @param windows the number of tables whose windows have lost moments
 * @param isComplete false while the archive has not been read, so that more windows may be lost
 * @param losses as many as were asked for, in the order of their kinds
 */
public record LossListing(
        long backups, long windows, long shortBackups, boolean isComplete, List<Loss> losses) {
    public static final int LISTED_MAX = 200;

    public static final LossListing NONE = new LossListing(0, 0, 0, true, List.of());

    public LossListing {
        losses = List.copyOf(losses);
    }

    public enum Kind {
        @Tag(0)
        BACKUP,
        @Tag(1)
        WINDOW,
        /** It can be restored, so there is nothing to accept. See {@link Backup#isShort}. */
        @Tag(2)
        SHORT_BACKUP
    }

    /**
     * One backup, or the lost moments of one table.
     *
     * @param id names it when an operator accepts the loss
     * @param detail a sentence for operators that says what is lost, and why
     */
    public record Loss(Kind kind, String id, String accountId, String tableName, String detail) {}
}
