package dev.stator.protocol.capacity;

import dev.stator.model.Item;
import dev.stator.model.capacity.CapacityUnits;
import dev.stator.model.capacity.IndexEntry;
import dev.stator.model.table.IndexEntries;
import dev.stator.model.table.KeySchema;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableSchema;
import dev.stator.protocol.items.IndexUnits;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;
import org.jspecify.annotations.Nullable;

/** Computes what changes of items cost in some secondary indexes of a table. Immutable. */
public final class IndexCosts {
    public static final IndexCosts NONE = new IndexCosts(List.of());

    private final List<Index> indexes;

    private record Index(String name, TableId global, IndexEntries entries, boolean isOfVectors) {}

    private IndexCosts(List<Index> indexes) {
        this.indexes = indexes;
    }

    /** Returns the costs in all indexes of a table. */
    public static IndexCosts of(TableSchema schema) {
        return NONE.and(schema.key(), schema.localIndexes())
                .and(schema.key(), schema.globalIndexes());
    }

    /** Returns the costs in these indexes too. */
    public IndexCosts and(KeySchema tableKey, List<? extends SecondaryIndex> more) {
        List<Index> all = new ArrayList<>(indexes);
        for (SecondaryIndex index : more) {
            TableId global =
                    index instanceof SecondaryIndex.Global it ? it.placement().id() : TableId.NONE;
            all.add(
                    new Index(
                            index.name(),
                            global,
                            new IndexEntries(tableKey, index),
                            index.vector().isPresent()));
        }
        return new IndexCosts(all);
    }

    public boolean isEmpty() {
        return indexes.isEmpty();
    }

    /**
     * Returns the units of each index whose entry changes.
     *
     * @param before null if there was no item
     * @param after null if there is none any more
     */
    public List<IndexUnits> of(@Nullable Item before, @Nullable Item after) {
        List<IndexUnits> changed = new ArrayList<>(indexes.size());
        for (Index index : indexes) {
            IndexEntry old = entry(index, before);
            IndexEntry written = entry(index, after);
            OptionalDouble units = CapacityUnits.indexWrite(old, written);
            if (units.isPresent()) {
                changed.add(
                        new IndexUnits(
                                index.name(),
                                index.global(),
                                (int) units.getAsDouble(),
                                index.isOfVectors()
                                        ? CapacityUnits.vectorWriteBytes(old, written)
                                        : 0));
            }
        }
        return changed;
    }

    private static @Nullable IndexEntry entry(Index index, @Nullable Item item) {
        return item == null ? null : index.entries().of(item).orElse(null);
    }
}
