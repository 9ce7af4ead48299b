package dev.stator.storagenode.indexes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.AttributeValue;
import dev.stator.model.DecimalNumber;
import dev.stator.model.Item;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An item that loses its vector keeps the keys of its entry, which must go all the same. */
class VectorFeedTest extends FeedSenderFixture {
    private void put(String key, int dimensions) {
        var attributes = new LinkedHashMap<>(IndexedTable.item(key, "red", "n").attributes());
        attributes.put(
                "v",
                new AttributeValue.L(
                        Collections.nCopies(dimensions, new AttributeValue.N(DecimalNumber.ZERO))));
        table.put(new Item(attributes));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theEntryGoesByItsChangeRecordOrByARepair(boolean losesRecords) {
        table.recordsInLog = true;
        table.indexVectors();
        defineActive();
        List.of("kept", "removed", "unfit").forEach(key -> put(key, 1));
        table.settle();
        assertThat(table.indexed()).hasSize(3);

        table.put(IndexedTable.item("removed", "red", "n"));
        put("unfit", 2);
        table.commit();
        if (losesRecords) {
            table.wire.clear();
            table.table.electAgain();
            table.loseRecords();
        }
        table.settle();

        assertThat(table.indexed()).isEqualTo(table.expected()).hasSize(1);
        assertThat(table.repairsBegun).isEqualTo(losesRecords ? 1 : 0);
    }
}
