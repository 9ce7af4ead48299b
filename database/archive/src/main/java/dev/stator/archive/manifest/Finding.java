package dev.stator.archive.manifest;

import dev.stator.protocol.archive.ArchiveStatus.Finding.Kind;
import dev.stator.replication.GroupId;
import java.util.Optional;

/**
 * Something that was found wrong with the archive.
 *
 * @param lsn the finding is closed when the group's archived log has a span and reaches this LSN
 */
public record Finding(
        Kind kind,
        long foundMicros,
        Optional<GroupId> group,
        long lsn,
        String detail,
        boolean isOpen) {

    public Finding closed() {
        return new Finding(kind, foundMicros, group, lsn, detail, false);
    }
}
