package dev.stator.core.autoadmin;

import dev.stator.core.wire.MetadataMessage.TableEntry;
import dev.stator.core.wire.MetadataMessage.TablePiece;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** The changed tables of a push to a MemDS node, or its slice, while they are put together. */
final class PushDraft {
    /** Tables of a slice, and changed tables of a push. */
    static final int TABLES_MAX = 32;

    /**
     * Partitions of a slice, and changed ones of a push, where tables are told in pieces. A
     * partition takes 150 bytes with its route, and 1.2 KB with the longest keys.
     */
    static final int PARTITIONS_MAX = 256;

    private final boolean isInPieces;
    private final List<TableEntry> tables = new ArrayList<>();
    private final List<TablePiece> pieces = new ArrayList<>();
    private int partitions;

    /**
     * @param isInPieces false where MemDS nodes may be of a version that takes whole tables only
     */
    PushDraft(boolean isInPieces) {
        this.isInPieces = isInPieces;
    }

    boolean isFull() {
        return tables.size() == TABLES_MAX || partitions == PARTITIONS_MAX;
    }

    /**
     * Adds a table, with as many as fit of the partitions that have changed after a change.
     *
     * @return the last change that is told by that, where others are left
     */
    OptionalLong add(PublishedTable table, long after) {
        if (!isInPieces) {
            tables.add(table.whole());
            return OptionalLong.empty();
        }
        PublishedTable.Piece piece = table.piece(after, PARTITIONS_MAX - partitions);
        tables.add(table.outline());
        pieces.add(piece.told());
        partitions += piece.told().partitions().size();
        return piece.isLast() ? OptionalLong.empty() : OptionalLong.of(piece.upTo());
    }

    List<TableEntry> tables() {
        return tables;
    }

    List<TablePiece> pieces() {
        return pieces;
    }
}
