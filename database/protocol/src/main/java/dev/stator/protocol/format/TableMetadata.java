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
 * What a partition knows of its table.
 *
 * @param version of the table's record from which it was made; a lower one is never put in the
 *     place of a higher one
 * @param since for each index the LSN up to which the log was evaluated without knowing it: change
 *     records up to there are not for it
 * @param stream of the stream that the table has or had last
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

    /** The indexes that are kept: those that have partitions and are not on their way out. */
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
