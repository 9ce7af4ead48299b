package dev.stator.protocol.archive;

import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveAssignment.Table;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The tables of an assignment, as an immutable list in the order of their ids. A changed list
 * shares all chunks but one with its origin, so neither a change nor a comparison visits all
 * tables.
 */
public final class AssignedTables extends AbstractList<Table> implements RandomAccess {
    public static final AssignedTables NONE = new AssignedTables(List.of());

    /** Ids count up, so their upper bits number the chunks. */
    private static final int CHUNK_BITS = 10;

    private static final Comparator<Table> BY_ID = Comparator.comparing(Table::id);

    private final List<List<Table>> chunks;
    private final int[] starts;

    private AssignedTables(List<List<Table>> chunks) {
        this.chunks = chunks;
        starts = new int[chunks.size() + 1];
        for (int i = 0; i < chunks.size(); i++) {
            starts[i + 1] = starts[i] + chunks.get(i).size();
        }
    }

    /** Returns the list itself if it is of this class. */
    public static AssignedTables of(List<Table> tables) {
        if (tables instanceof AssignedTables same) {
            return same;
        }
        AssignedTables all = NONE;
        for (Table table : tables) {
            all = all.with(table.id(), table);
        }
        return all;
    }

    /**
     * @param table null to remove it
     */
    public AssignedTables with(TableId id, @Nullable Table table) {
        if (Objects.equals(find(id), table)) {
            return this;
        }
        int at = chunkAt(id);
        List<List<Table>> all = new ArrayList<>(chunks);
        List<Table> chunk = new ArrayList<>(at < 0 ? List.of() : all.remove(at));
        int index = search(chunk, id);
        if (index >= 0) {
            chunk.remove(index);
        }
        if (table != null) {
            chunk.add(index < 0 ? ~index : index, table);
        }
        if (!chunk.isEmpty()) {
            all.add(at < 0 ? ~at : at, chunk);
        }
        return new AssignedTables(all);
    }

    public @Nullable Table find(TableId id) {
        List<Table> chunk = chunkOf(id);
        int index = search(chunk, id);
        return index < 0 ? null : chunk.get(index);
    }

    /** Returns the tables with higher ids. */
    public List<Table> after(TableId id) {
        int index = search(this, id);
        return subList(index < 0 ? ~index : index + 1, size());
    }

    /** Returns the ids of the tables that another list lacks, or has in another state. */
    public Stream<TableId> notIn(AssignedTables other) {
        return chunks.stream()
                .filter(chunk -> !chunk.equals(other.chunkOf(chunk.getFirst().id())))
                .flatMap(List::stream)
                .filter(table -> !Objects.equals(table, other.find(table.id())))
                .map(Table::id);
    }

    private List<Table> chunkOf(TableId id) {
        int at = chunkAt(id);
        return at < 0 ? List.of() : chunks.get(at);
    }

    private int chunkAt(TableId id) {
        return Collections.binarySearch(
                chunks,
                List.of(new Table(id, 0, 0, List.of())),
                Comparator.comparingLong(chunk -> chunk.getFirst().id().value() >>> CHUNK_BITS));
    }

    private static int search(List<Table> tables, TableId id) {
        return Collections.binarySearch(tables, new Table(id, 0, 0, List.of()), BY_ID);
    }

    @Override
    public Table get(int index) {
        int found = Arrays.binarySearch(starts, index);
        int at = found < 0 ? ~found - 1 : found;
        return chunks.get(at).get(index - starts[at]);
    }

    @Override
    public int size() {
        return starts[chunks.size()];
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof AssignedTables tables
                ? chunks.equals(tables.chunks)
                : super.equals(other);
    }

    @Override
    public int hashCode() {
        return super.hashCode();
    }
}
