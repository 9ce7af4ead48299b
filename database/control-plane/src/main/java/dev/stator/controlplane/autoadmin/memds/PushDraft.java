package dev.stator.controlplane.autoadmin.memds;

import dev.stator.protocol.messages.MetadataMessage.TableEntry;
import dev.stator.protocol.messages.MetadataMessage.TablePiece;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** Collects the changed tables, or the slice, of one push to a MemDS node. */
final class PushDraft {
    /** The most tables in a slice, and the most changed tables in a push. */
    static final int TABLES_MAX = 32;

    /**
     * The most partitions in a slice, and the most changed ones in a push, if tables are sent in
     * pieces. A partition takes 150 bytes with its route, and 1.2 KB with the longest keys.
     */
    static final int PARTITIONS_MAX = 256;

    private final boolean isInPieces;
    private final List<TableEntry> tables = new ArrayList<>();
    private final List<TablePiece> pieces = new ArrayList<>();
    private int partitions;

    /**
     * @param isInPieces false if a MemDS node may run a version that takes only whole tables
     */
    PushDraft(boolean isInPieces) {
        this.isInPieces = isInPieces;
    }

    boolean isFull() {
        return tables.size() == TABLES_MAX || partitions == PARTITIONS_MAX;
    }

    /**
     * Adds a table, with as many as fit of the partitions that changed after the given number.
     *
     * @return the last change that was added, if later ones did not fit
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
