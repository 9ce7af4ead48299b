package dev.stator.protocol.format;

import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDefinition;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableSchema;
import dev.stator.protocol.streams.StreamBounds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * A partition's copy of its table's definition.
 *
 * @param version the version of the table record that it comes from; a lower one never replaces a
 *     higher one
 * @param since for each index, the last LSN that was evaluated without it. Change records up to
 *     there do not apply to it
 * @param stream the bounds of the table's current or last stream
 */
public record TableMetadata(
        long version,
        TableDefinition definition,
        SequencedMap<TableId, Long> since,
        Optional<StreamBounds> stream) {
    public TableMetadata {
        since = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(since));
    }

    public TableSchema schema() {
        return definition.schema();
    }

    /**
     * Returns the global indexes to maintain: those that have partitions and are not being deleted.
     */
    public List<SecondaryIndex.Global> kept() {
        List<SecondaryIndex.Global> kept = new ArrayList<>();
        for (SecondaryIndex.Global index : schema().globalIndexes()) {
            if (since.containsKey(index.placement().id())) {
                kept.add(index);
            }
        }
        return kept;
    }
}
