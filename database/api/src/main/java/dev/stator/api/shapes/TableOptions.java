package dev.stator.api.shapes;

import dev.stator.model.table.TableClass;
import dev.stator.protocol.tables.TableChange;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Settings of a table that CreateTable and UpdateTable share. An absent one means the default, or
 * no change.
 *
 * @param immediate the settings that take effect at once, keyed by their names in error messages
 */
public record TableOptions(
        Optional<StreamSpecification> stream,
        Optional<SseSpecification> sse,
        Optional<TableClass> tableClass,
        Map<String, TableChange.Immediate> immediate) {
    public static final TableOptions NONE =
            new TableOptions(Optional.empty(), Optional.empty(), Optional.empty(), Map.of());

    public TableOptions {
        immediate = Collections.unmodifiableMap(new TreeMap<>(immediate));
    }
}
