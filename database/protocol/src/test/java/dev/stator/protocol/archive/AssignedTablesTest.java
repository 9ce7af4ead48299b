package dev.stator.protocol.archive;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveAssignment.Table;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AssignedTablesTest {
    @Test
    void itFollowsASortedMapAndNamesEachChange() {
        Random random = new Random(1);
        NavigableMap<TableId, Table> model = new TreeMap<>();
        AssignedTables tables = AssignedTables.NONE;
        for (int i = 0; i < 2_000; i++) {
            TableId id = new TableId(300L * random.nextInt(20));
            Table table =
                    random.nextBoolean() ? null : new Table(id, 0, random.nextInt(2), List.of());
            boolean isSame =
                    Objects.equals(table, table == null ? model.remove(id) : model.put(id, table));
            AssignedTables before = tables;
            tables = tables.with(id, table);
            assertThat(tables).containsExactlyElementsOf(model.values());
            assertThat(tables.find(id)).isEqualTo(table);
            assertThat(tables.after(id))
                    .containsExactlyElementsOf(model.tailMap(id, false).values());
            assertThat(tables.equals(before)).isEqualTo(isSame);
            assertThat(
                            Stream.concat(tables.notIn(before), before.notIn(tables))
                                    .distinct()
                                    .toList())
                    .isEqualTo(isSame ? List.of() : List.of(id));
        }
    }
}
