package dev.stator.archive.compaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.archive.objects.ArchiveKey;
import dev.stator.archive.objects.BlockSeal;
import dev.stator.archive.read.NotRestorableException;
import dev.stator.model.AttributeValue;
import dev.stator.model.Bytes;
import dev.stator.model.DecimalNumber;
import dev.stator.model.Item;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveAssignment.Partition;
import dev.stator.protocol.archive.ArchiveAssignment.Pin;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.archive.ArchiveStatus.Finding.Kind;
import dev.stator.protocol.archive.ArchiveStatus.Gap;
import dev.stator.protocol.archive.ArchiveStatus.Window;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.protocol.format.ArchiveRecord.ItemVersion;
import dev.stator.protocol.format.StoredItem;
import dev.stator.replication.GroupId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Every release reads the archives that the first one wrote, and goes on with them. The files have
 * one object a line: its name, and its bytes in Base64. They never change: a new version of the
 * format adds files, which {@code -Dstator.golden=DIRECTORY} writes.
 */
class GoldenArchiveTest {
    private static final long SECOND = TestArchive.SECOND;
    private static final long T = 1_800_000_000L * SECOND;
    private static final TableId TABLE = new TableId(5);
    private static final GroupId PARENT = new GroupId(20);
    private static final GroupId CHILD = new GroupId(36);
    private static final PlacementKey MIDDLE = PlacementKey.atHash(1L << 63);
    private static final KeyRange LOWER = new KeyRange(PlacementKey.FIRST, MIDDLE);
    private static final KeyRange UPPER = new KeyRange(MIDDLE, null);
    private static final PlacementKey LOW = keyIn(LOWER);
    private static final PlacementKey HIGH = keyIn(UPPER);

    private static PlacementKey keyIn(KeyRange range) {
        return LongStream.range(0, 100)
                .mapToObj(i ->
                        PlacementKey.of(
                                new AttributeValue.S("k" + i),
                                new AttributeValue.N(DecimalNumber.of(i))))
                .filter(range::contains)
                .findFirst()
                .orElseThrow();
    }

    @Test
    void thePlainArchiveOfVersion1IsReadAndContinued() throws IOException {
        readAndContinue("version-1-plain.txt", BlockSeal.PLAIN);
    }

    @Test
    void theEncryptedArchiveOfVersion1IsReadAndContinued() throws IOException {
        byte[] secret = "a key for the golden archive....".getBytes(StandardCharsets.US_ASCII);
        readAndContinue("version-1-encrypted.txt", new BlockSeal(List.of(new ArchiveKey(secret))));
    }

    private static void readAndContinue(String file, BlockSeal seal) throws IOException {
        TestArchive written = write(seal);
        String directory = System.getProperty("stator.golden");
        if (directory != null) {
            List<String> lines = new ArrayList<>();
            for (String name : written.store.names("")) {
                lines.add(
                        name + " " + Base64.getEncoder().encodeToString(written.store.read(name)));
            }
            Files.write(Path.of(directory, file), lines);
        }
        TestArchive golden = new TestArchive(new FaultyStore(new Random(1)), seal, written.options);
        for (String line : Files.readAllLines(Path.of("src/test/resources/golden-archive", file))) {
            int space = line.indexOf(' ');
            golden.store.create(
                    line.substring(0, space),
                    Base64.getDecoder().decode(line.substring(space + 1)));
        }
        assertCompacted(golden);

        golden.tables.putAll(written.tables);
        golden.pins.addAll(written.pins);
        Collections.copy(golden.uploads, written.uploads);
        golden.nowMicros = written.nowMicros;
        golden.checkRequest = 1;
        golden.succeed();
        ArchiveStatus status = golden.drain();

        assertThat(status.check().servedRequest()).isEqualTo(1);
        assertThat(status.findings())
                .extracting(ArchiveStatus.Finding::kind)
                .containsExactly(Kind.HOLE);
        assertThat(status.windows())
                .containsExactly(
                        new Window(
                                TABLE,
                                T + SECOND,
                                T + 300 * SECOND,
                                List.of(new Gap(T + 4 * SECOND + 1, T + 6 * SECOND))));
        assertThat(golden.itemsAt(TABLE, T + 300 * SECOND))
                .isEqualTo(Map.of(LOW, item(9), HIGH, item(10)));
        assertThat(TestArchive.all(golden.reader().at(TABLE, LOWER, T + 8 * SECOND)))
                .isEqualTo(Map.of(LOW, item(8)));
    }

    private static void assertCompacted(TestArchive archive) throws IOException {
        assertThat(archive.itemsAt(TABLE, T + SECOND)).isEqualTo(Map.of(LOW, item(1)));
        assertThat(archive.itemsAt(TABLE, T + 2 * SECOND))
                .isEqualTo(Map.of(LOW, item(1), HIGH, item(2)));
        assertThat(archive.itemsAt(TABLE, T + 4 * SECOND)).isEqualTo(Map.of(HIGH, item(2)));
        assertThatThrownBy(() -> archive.itemsAt(TABLE, T + 5 * SECOND))
                .isInstanceOf(NotRestorableException.class);
        Bytes stored = archive.itemsAt(TABLE, T + 6 * SECOND).get(HIGH);
        assertThat(StoredItem.parse(Objects.requireNonNull(stored).unsafeArray()).item())
                .isEqualTo(attributes(6));
    }

    /**
     * Has a full copy, a delete, a split, a gap, a pin and a finding. The parent's archived log has
     * a hole with a split, a watermark and a partial full copy beyond it. A log object with every
     * kind of record waits.
     */
    private static TestArchive write(BlockSeal seal) {
        TestArchive archive =
                new TestArchive(new FaultyStore(new Random(1)), seal, ArchiverOptions.of(1 << 20));
        archive.nowMicros = T + 100 * SECOND;
        archive.name(TABLE, TestArchive.DAY, List.of(new Partition(PARENT, KeyRange.ALL)));
        archive.pins.add(new Pin(TABLE, T + 2 * SECOND));
        archive.upload(
                0,
                new ArchiveRecord.FullCopyPage(PARENT, TABLE, 10, 77, 0, List.of(put(LOW, 1))),
                new ArchiveRecord.FullCopyEnd(PARENT, TABLE, 10, 77, 1, KeyRange.ALL, T + SECOND),
                entry(PARENT, 11, put(HIGH, 2)),
                entry(PARENT, 12, new ItemVersion(LOW, T + 3 * SECOND, null)),
                new ArchiveRecord.Split(PARENT, TABLE, 13, CHILD, UPPER),
                watermark(PARENT, 13, LOWER, 7),
                watermark(CHILD, 13, UPPER, 4),
                watermark(CHILD, 15, UPPER, 7));
        archive.drain();
        archive.drainAfter(200 * SECOND);
        GroupId last = new GroupId(52);
        KeyRange lowest = new KeyRange(PlacementKey.FIRST, LOW.next());
        KeyRange rest = new KeyRange(LOW.next(), MIDDLE);
        archive.upload(
                1,
                new ArchiveRecord.FullCopyPage(CHILD, TABLE, 15, 78, 0, List.of(put(HIGH, 6))),
                new ArchiveRecord.FullCopyEnd(CHILD, TABLE, 15, 78, 1, UPPER, T + 6 * SECOND),
                entry(PARENT, 15, put(LOW, 9)),
                new ArchiveRecord.Split(PARENT, TABLE, 16, last, rest),
                watermark(PARENT, 16, lowest, 300),
                new ArchiveRecord.FullCopyPage(PARENT, TABLE, 16, 79, 0, List.of(put(LOW, 9))));
        archive.drain();
        archive.upload(
                2,
                entry(PARENT, 14, put(LOW, 8)),
                new ArchiveRecord.Split(PARENT, TABLE, 16, last, rest),
                new ArchiveRecord.FullCopyPage(PARENT, TABLE, 16, 80, 0, List.of(put(LOW, 9))),
                new ArchiveRecord.FullCopyEnd(PARENT, TABLE, 16, 80, 1, lowest, T + 9 * SECOND),
                entry(CHILD, 16, put(HIGH, 10)),
                watermark(CHILD, 16, UPPER, 300),
                watermark(last, 16, rest, 300));
        return archive;
    }

    private static ArchiveRecord entry(GroupId group, long lsn, ItemVersion version) {
        return new ArchiveRecord.Entry(group, TABLE, lsn, List.of(version));
    }

    private static ArchiveRecord watermark(GroupId group, long lsn, KeyRange range, int second) {
        return new ArchiveRecord.Watermark(group, TABLE, lsn, range, T + second * SECOND, 0);
    }

    private static ItemVersion put(PlacementKey key, int second) {
        return new ItemVersion(key, T + second * SECOND, item(second));
    }

    private static Bytes item(int second) {
        return Bytes.wrap(StoredItem.of(attributes(second), T + second * SECOND, 200).bytes());
    }

    /** Has a value of every type. */
    private static Item attributes(int second) {
        Bytes bytes = Bytes.wrap(new byte[] {0, -1});
        DecimalNumber number = DecimalNumber.of(-1000L * second);
        var attributes = new LinkedHashMap<String, AttributeValue>();
        attributes.put("s", new AttributeValue.S("grüße ".repeat(20)));
        attributes.put("n", new AttributeValue.N(number));
        attributes.put("b", new AttributeValue.B(bytes));
        attributes.put("ss", new AttributeValue.StringSet(new LinkedHashSet<>(List.of("x", "y"))));
        attributes.put("ns", new AttributeValue.NumberSet(new LinkedHashSet<>(List.of(number))));
        attributes.put("bs", new AttributeValue.BinarySet(new LinkedHashSet<>(List.of(bytes))));
        attributes.put(
                "l",
                new AttributeValue.L(
                        List.of(new AttributeValue.Bool(true), new AttributeValue.Bool(false))));
        attributes.put(
                "m",
                new AttributeValue.M(
                        new LinkedHashMap<>(Map.of("null", new AttributeValue.Null()))));
        return new Item(attributes);
    }
}
