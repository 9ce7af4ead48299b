package dev.stator.controlplane.autoadmin.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.controlplane.autoadmin.records.EarlierEpoch.LastSeen;
import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.Bytes;
import dev.stator.model.Item;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.RestorableSpans.Loss;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The bytes of the attribute that feature level 10 adds never change. */
class EpochRecordTest {
    private static final String HISTORY =
            """
            046865726503000000000000000400000000000000050100000000000000060000000000000007000000
            00000000080105746865726509000000000000000a000000000000000b04676f6e65010c010d010e0000
            00000000000f000000000000001003626164
            """;

    /** What a build of level 10 has noted of its clock. */
    private static final String READINGS =
            "0000000000000011000000000000001201000000000000001300000000000000140000000000000015";

    private final EpochRecord plain = EpochRecord.NONE.begunBy(1, 2, "why");

    @Test
    void theHistoryHasItsBytes() {
        EarlierEpoch earlier =
                new EarlierEpoch(
                        6,
                        7,
                        8,
                        true,
                        new LastSeen("there", 9, 10, 11),
                        new EarlierEpoch.Damage(
                                "gone", List.of(new TableId(12)), List.of(new TableId(13))));
        EpochRecord record =
                plain.with(new LastSeen("here", 3, 4, 5), List.of(earlier))
                        .withLost(List.of(new Loss(new TableId(14), 15, 16, "bad")));
        Item item = EpochRecord.FORMAT.encode().apply(record, "write");

        assertThat(item.get("History"))
                .isInstanceOfSatisfying(
                        AttributeValue.B.class,
                        stored ->
                                assertThat(HexFormat.of().formatHex(stored.value().unsafeArray()))
                                        .isEqualTo(
                                                HISTORY.replace("\n", "")
                                                        + "0".repeat(READINGS.length())));
        assertThat(EpochRecord.decode(item)).isEqualTo(record);
        byte[] released = HexFormat.of().parseHex(HISTORY.replace("\n", "") + READINGS);
        AttributesBuilder old = new AttributesBuilder();
        item.attributes().forEach(old::put);
        old.put("History", new AttributeValue.B(Bytes.wrap(released)));
        assertThat(EpochRecord.decode(old.toItem())).isEqualTo(record);
    }

    @Test
    void aRecordBelowTheLevelHasNone() {
        assertThat(EpochRecord.FORMAT.encode().apply(plain, "write").get("History")).isNull();
    }

    @Test
    void theProtectedTablesHaveTheirBytes() {
        ProtectedTables record =
                new ProtectedTables(
                        3, 1_800, new TreeSet<>(List.of(new TableId(5), new TableId(305))), true);

        Item item = ProtectedTables.FORMAT.encode().apply(record, "write");

        assertThat(item.get("Tables"))
                .isEqualTo(new AttributeValue.B(Bytes.wrap(HexFormat.of().parseHex("05ac02"))));
        assertThat(ProtectedTables.FORMAT.decode().apply(item)).isEqualTo(record);
    }
}
