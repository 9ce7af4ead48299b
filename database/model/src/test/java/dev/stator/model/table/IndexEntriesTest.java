package dev.stator.model.table;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.Item;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class IndexEntriesTest {
    private static final KeySchema TABLE = new KeySchema(text("pk"), text("sk"));
    private static final IndexProjection ALL = new IndexProjection(ProjectionType.ALL, List.of());

    private static KeyAttribute text(String name) {
        return new KeyAttribute(name, ScalarType.S);
    }

    private static Item row(String sortKey) {
        AttributesBuilder item = new AttributesBuilder();
        item.put("pk", new AttributeValue.S("tie"));
        item.put("sk", new AttributeValue.S(sortKey));
        item.put("l", new AttributeValue.S("t"));
        item.put("g", new AttributeValue.S("tie"));
        return item.toItem();
    }

    private static List<String> order(SecondaryIndex index) {
        IndexEntries entries = new IndexEntries(TABLE, index);
        return Stream.of("row-a", "row-b", "row-c", "row-d", "row-e", "row-f")
                .sorted(Comparator.comparing(key -> entries.placementOf(row(key)).orElseThrow()))
                .toList();
    }

    /** As the service was seen to return them. */
    @Test
    void entriesWithEqualKeysAreInTheOrderOfTheService() {
        assertThat(
                        order(
                                new SecondaryIndex.Local(
                                        "local",
                                        new IndexKeySchema(List.of(text("pk")), List.of(text("l"))),
                                        ALL)))
                .containsExactly("row-b", "row-a", "row-c", "row-f", "row-d", "row-e");
        assertThat(
                        order(
                                new SecondaryIndex.Global(
                                        "global",
                                        new IndexKeySchema(List.of(text("g")), List.of(text("l"))),
                                        ALL,
                                        SecondaryIndex.State.ACTIVE,
                                        Throughput.onDemand())))
                .containsExactly("row-a", "row-f", "row-b", "row-e", "row-d", "row-c");
    }
}
