package dev.stator.controlplane.autoadmin.memds;

import dev.stator.protocol.messages.MetadataMessage.TableChunk;
import dev.stator.protocol.messages.MetadataMessage.TableEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** Collects the changed tables, or the page, of one push to a MemDS node. */
final class PushBuilder {
    /** The most tables in a page, and the most changed tables in a push. */
    static final int TABLES_MAX = 32;

    /**
     * The most partitions in a page, and the most changed ones in a push, if tables are sent in
     * chunks. A partition takes 150 bytes with its route, and 1.2 KB with the longest keys.
     */
    static final int PARTITIONS_MAX = 256;

    private final boolean isChunked;
    private final List<TableEntry> tables = new ArrayList<>();
    private final List<TableChunk> chunks = new ArrayList<>();
    private int partitions;

    /**
     * @param isChunked false if a MemDS node may run a version that takes only whole tables
     */
    PushBuilder(boolean isChunked) {
        this.isChunked = isChunked;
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
        if (!isChunked) {
            tables.add(table.withAllPartitions());
            return OptionalLong.empty();
        }
        PublishedTable.NumberedChunk chunk = table.chunk(after, PARTITIONS_MAX - partitions);
        tables.add(table.header());
        chunks.add(chunk.contents());
        partitions += chunk.contents().partitions().size();
        return chunk.isLast() ? OptionalLong.empty() : OptionalLong.of(chunk.upTo());
    }

    List<TableEntry> tables() {
        return tables;
    }

    List<TableChunk> chunks() {
        return chunks;
    }
}
