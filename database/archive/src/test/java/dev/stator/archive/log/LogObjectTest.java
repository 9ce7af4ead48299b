package dev.stator.archive.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.archive.objects.BlockSeal;
import dev.stator.archive.objects.DamagedObjectException;
import dev.stator.model.Bytes;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.protocol.format.ArchiveRecord.ItemVersion;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogObjectTest {
    private static final LogObjectName NAME = new LogObjectName("c", new NodeId(1, -2), -3, 4);
    private static final GroupId GROUP = new GroupId(5);
    private static final TableId TABLE = new TableId(6);
    private static final PlacementKey KEY = new PlacementKey(Bytes.wrap(new byte[] {7, 8}));
    private static final ItemVersion PUT = new ItemVersion(KEY, 9, Bytes.wrap(new byte[] {10, 11}));

    private static final List<ArchiveRecord> RECORDS =
            List.of(
                    new ArchiveRecord.Entry(GROUP, TABLE, 1, List.of()),
                    new ArchiveRecord.Entry(
                            GROUP, TABLE, 2, List.of(PUT, new ItemVersion(KEY, 12, null))),
                    new ArchiveRecord.Split(
                            GROUP, TABLE, 3, new GroupId(13), new KeyRange(KEY, null)),
                    new ArchiveRecord.Watermark(
                            GROUP, TABLE, 3, new KeyRange(PlacementKey.FIRST, KEY), 14, 1),
                    new ArchiveRecord.FullCopyPage(GROUP, TABLE, 300, 15, 0, List.of(PUT)),
                    new ArchiveRecord.FullCopyEnd(GROUP, TABLE, 300, 15, 1, KeyRange.ALL, 16));

    /** Version 1 of the format. Every later release must read it. */
    private static final String GOLDEN =
            "53544c470000000100000036000000002d010506010001050602020207080000000000000009"
                    + "020a0b020708000000000000000c00020506030d02070800538e30f900000042010000004728"
                    + "b52ffd20478501003402030506030001020708000e01040506ac02000f09020a0b0501000000"
                    + "0000000000001004004071ea933330e200badea1d85b00000009000000000049e58402";

    private static byte[] written() {
        return new LogObjectWriter(NAME, BlockSeal.PLAIN)
                .add(RECORDS.subList(0, 3))
                .add(RECORDS.subList(3, 6))
                .finish();
    }

    private static List<ArchiveRecord> read(LogObjectName name, byte[] bytes) throws IOException {
        LogObjectReader reader = new LogObjectReader(name, bytes, BlockSeal.PLAIN);
        List<ArchiveRecord> records = new ArrayList<>();
        for (ArchiveRecord next = reader.next(); next != null; next = reader.next()) {
            records.add(next);
        }
        return records;
    }

    private static void assertDamaged(LogObjectName name, byte[] bytes) {
        assertThatThrownBy(() -> read(name, bytes)).isInstanceOf(DamagedObjectException.class);
    }

    @Test
    void recordsComeBackInTheirOrder() throws IOException {
        assertThat(read(NAME, written())).isEqualTo(RECORDS);
    }

    @Test
    void theFirstVersionStaysReadable() throws IOException {
        assertThat(read(NAME, HexFormat.of().parseHex(GOLDEN))).isEqualTo(RECORDS);
    }

    @Test
    void everyAlteredByteAndEveryOtherLengthIsNoticed() {
        byte[] whole = written();
        for (int at = 0; at < whole.length; at++) {
            byte[] altered = whole.clone();
            altered[at] ^= (byte) (1 << at % Byte.SIZE);
            assertDamaged(NAME, altered);
            assertDamaged(NAME, Arrays.copyOf(whole, at));
        }
        assertDamaged(NAME, Arrays.copyOf(whole, whole.length + 1));
    }

    @Test
    void anObjectOpensOnlyUnderItsName() {
        assertDamaged(new LogObjectName("d", NAME.node(), NAME.incarnation(), 4), written());
        assertDamaged(new LogObjectName("c", NAME.node(), NAME.incarnation(), 5), written());
    }

    @Test
    void anIntactBlockThatHoldsNoRecordIsDamage() {
        byte[] unknownKind = {99, 5, 6, 1};
        assertDamaged(
                NAME,
                new LogObjectWriter(NAME, BlockSeal.PLAIN)
                        .addEncoded(unknownKind, unknownKind.length)
                        .finish());
    }

    @Test
    void namesSortByNodeRunAndSequence() {
        assertThat(NAME)
                .hasToString(
                        "c/logs/0000000000000001fffffffffffffffe/fffffffffffffffd/0000000000000004");
        assertThat(LogObjectName.parse(NAME.toString())).contains(NAME);
        assertThat(LogObjectName.parse(NAME + "0")).isEmpty();
    }
}
