package dev.stator.archive.compaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.archive.jobs.ItemSource;
import dev.stator.archive.jobs.ResumingCursor;
import dev.stator.archive.log.LogObjectName;
import dev.stator.archive.log.LogObjectWriter;
import dev.stator.archive.manifest.Manifests;
import dev.stator.archive.manifest.TableLosses;
import dev.stator.archive.objects.ArchiveKey;
import dev.stator.archive.objects.BlockSeal;
import dev.stator.archive.objects.DamagedObjectException;
import dev.stator.archive.objects.ObjectStore;
import dev.stator.archive.objects.WrongKeyException;
import dev.stator.archive.old.Inventory;
import dev.stator.archive.old.Location;
import dev.stator.archive.old.OldArchive;
import dev.stator.archive.old.OldArchives;
import dev.stator.archive.old.OldSource;
import dev.stator.archive.read.ArchiveReader;
import dev.stator.archive.read.ArchivedItems;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.controlplane.autoadmin.context.EpochCheck;
import dev.stator.controlplane.autoadmin.records.SystemItems;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.AttributeValue;
import dev.stator.model.Bytes;
import dev.stator.model.DecimalNumber;
import dev.stator.model.Item;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.IndexKeySchema;
import dev.stator.model.table.IndexProjection;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeySchema;
import dev.stator.model.table.OldEpoch;
import dev.stator.model.table.ProjectionType;
import dev.stator.model.table.ScalarType;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableDescriptorCodec;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableIdentity;
import dev.stator.model.table.TableSchema;
import dev.stator.model.table.TableSettings;
import dev.stator.model.table.TableStatus;
import dev.stator.model.table.Throughput;
import dev.stator.protocol.archive.ArchiveAssignment.Pin;
import dev.stator.protocol.archive.Backup;
import dev.stator.protocol.archive.ClusterRestore;
import dev.stator.protocol.format.ArchiveRecord;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.jobs.RestorePoint;
import dev.stator.protocol.messages.DerivedCodec;
import dev.stator.protocol.tables.Contents;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An archive is read without its cluster. */
class OldArchiveTest {
    private static final long MEMORY_BYTES = 64 << 10;
    private static final int STEPS_MAX = 10_000;
    private static final BlockSeal SEAL = new BlockSeal(List.of(new ArchiveKey(new byte[32])));

    private final TestArchive archive =
            new TestArchive(new FaultyStore(new Random(1)), SEAL, ArchiverOptions.of(1 << 20));
    private final ObjectStore objects = archive.store.objects;
    private final OneGroup songs = new OneGroup(archive, 1);
    private final Location location = new Location("place", objects, SEAL);

    /** Uploads an item with a watermark, and returns its time. */
    private long upload(OneGroup table, long key, String text) {
        archive.upload(0, table.put(key, text), table.watermark());
        return archive.nowMicros;
    }

    private long compact(long key, String text) {
        long micros = upload(songs, key, text);
        archive.drain();
        return micros;
    }

    private OldEpoch found() throws IOException {
        return location.find(Optional.empty(), Optional.empty(), "new");
    }

    private OldArchive open() throws IOException {
        OldArchive old = new OldArchive(location, found(), MEMORY_BYTES);
        old.readAgain(true);
        return old;
    }

    private OldArchive.View read(OldArchive old) throws IOException {
        for (int steps = 0; !old.isCurrent(); steps++) {
            assertThat(steps).isLessThan(STEPS_MAX);
            old.step(archive.nowMicros + 400 * TestArchive.DAY);
        }
        return old.view().orElseThrow();
    }

    @ParameterizedTest
    @CsvSource({"1500, false", "2100, true"})
    void aLongBacklogIsMergedOnceAndBeyondThatCutShort(int objects, boolean isCutShort)
            throws IOException {
        compact(0, "first");
        for (int key = 1; key <= objects; key++) {
            upload(songs, key % 100, key + "x".repeat(12_000));
        }

        try (OldArchive old = open()) {
            OldArchive.View view = read(old);
            long micros = latestMicros(view, songs);

            assertThat(view.manifest().sortedRuns()).hasSizeLessThanOrEqualTo(513);
            assertThat(view.damage()).hasSize(isCutShort ? 1 : 0);
            assertThat(micros < archive.nowMicros).isEqualTo(isCutShort);
            long written = objects - (archive.nowMicros - micros) / TestArchive.SECOND;
            assertThat(
                            TestArchive.all(
                                            new ArchiveReader(view.epoch(), MEMORY_BYTES)
                                                    .at(songs.table, KeyRange.ALL, micros))
                                    .values())
                    .map(item ->
                            Long.parseLong(
                                    new String(item.unsafeArray(), StandardCharsets.UTF_8)
                                            .replace("x", "")))
                    .containsExactlyInAnyOrderElementsOf(
                            LongStream.rangeClosed(written - 99, written).boxed().toList());
        }
    }

    private static long latestMicros(OldArchive.View view, OneGroup table) {
        return view.manifest()
                .table(table.table)
                .orElseThrow()
                .window(0)
                .orElseThrow()
                .latestMicros();
    }

    private boolean isWindowDamaged(OldArchive.View view) {
        return !new TableLosses(view.manifest(), view.manifest().table(songs.table).orElseThrow())
                .ofWindow(0)
                .isEmpty();
    }

    private static List<String> latestTexts(OldArchive.View view, OneGroup table)
            throws IOException {
        ArchivedItems items =
                new ArchiveReader(view.epoch(), MEMORY_BYTES)
                        .at(table.table, KeyRange.ALL, latestMicros(view, table));
        return TestArchive.all(items).values().stream()
                .map(item -> new String(item.unsafeArray(), StandardCharsets.UTF_8))
                .toList();
    }

    private List<String> names(String part) throws IOException {
        return objects.list("", "", ObjectStore.LIST_MAX).stream()
                .map(ObjectStore.Listed::name)
                .filter(name -> name.contains(part))
                .toList();
    }

    private void alter(String name) throws IOException {
        byte[] bytes = objects.read(name);
        bytes[12] ^= 1;
        objects.delete(name);
        assertThat(objects.create(name, bytes)).isTrue();
    }

    @Test
    void logObjectsOfNewIncarnationsAndTablesAreCompactedAndTheArchiveStaysAsItWas()
            throws IOException {
        compact(1, "compacted");
        upload(songs, 2, "same run");
        archive.restart(0);
        upload(songs, 3, "next run");
        OneGroup unknown = new OneGroup(archive, 2);
        upload(unknown, 1, "new table");
        List<String> before = names("");

        try (OldArchive old = open()) {
            OldArchive.View view = read(old);

            assertThat(latestTexts(view, songs))
                    .containsExactly("compacted", "same run", "next run");
            assertThat(latestTexts(view, unknown)).containsExactly("new table");
            assertThat(view.damage()).isEmpty();
        }
        assertThat(names("")).isEqualTo(before);
    }

    @Test
    void sortedRunsBeyondTheHeapsShareGoToFiles() throws IOException {
        compact(0, "compacted");
        Random random = new Random(1);
        List<String> texts = new ArrayList<>(List.of("compacted"));
        for (int key = 1; key <= 20; key++) {
            texts.add(new BigInteger(16_000, random).toString(36));
            upload(songs, key, texts.getLast());
        }
        try (OldArchive old = open()) {
            assertThat(latestTexts(read(old), songs)).isEqualTo(texts);
        }
    }

    @Test
    void aMissingLogObjectEndsTheWindowUnlessAnotherNodeHasItsEntries() throws IOException {
        compact(1, "one");
        ArchiveRecord two = songs.put(2, "two");
        objects.delete(archive.upload(0, two, songs.watermark()));
        upload(songs, 3, "three");
        try (OldArchive old = open()) {
            assertThat(latestTexts(read(old), songs)).containsExactly("one");
            assertThat(read(old).damage())
                    .singleElement()
                    .asString()
                    .contains("/logs/", "is missing");

            archive.upload(1, two);
            old.readAgain(true);

            assertThat(latestTexts(read(old), songs)).containsExactly("one", "two", "three");
        }
    }

    @Test
    void aDamagedManifestGivesWayToTheOneBefore() throws IOException {
        archive.level = 9;
        compact(1, "one");
        compact(2, "two");
        alter(names("/manifests/").getLast());
        try (OldArchive old = open()) {
            assertThat(latestTexts(read(old), songs)).containsExactly("one");
            assertThat(read(old).damage())
                    .first()
                    .asString()
                    .contains(names("/manifests/").getLast());
        }

        alter(names("/manifests/").getFirst());

        assertThatThrownBy(this::found).hasMessageContaining("has no intact manifest");
    }

    @Test
    void aCheckThatGoesOnReadsOnlyTheRunFilesThatWereNotFoundIntact() throws IOException {
        compact(1, "first");
        List<String> intact = new ArrayList<>();
        try (OldArchive old = open()) {
            old.resumeCheck(_ -> false, intact::add);
            read(old);
        }
        assertThat(intact).isNotEmpty();

        List<String> again = new ArrayList<>();
        try (OldArchive old = open()) {
            old.resumeCheck(intact.subList(1, intact.size())::contains, again::add);
            assertThat(latestTexts(read(old), songs)).containsExactly("first");
        }

        assertThat(again).containsExactly(intact.getFirst());
    }

    @Test
    void aDamagedSortedRunTakesTheTimesFromItsOldestVersionOn() throws IOException {
        compact(1, "one");
        long lost = compact(2, "two");
        String part = names("/layers/").getLast();
        compact(3, "three");
        try (OldArchive old = open()) {
            assertThat(isWindowDamaged(read(old))).isFalse();
        }
        alter(part);
        try (OldArchive old = open()) {
            assertThat(isWindowDamaged(read(old))).isTrue();
            assertThat(latestMicros(read(old), songs)).isEqualTo(lost - 1);
            assertThat(latestTexts(read(old), songs)).containsExactly("one");
            assertThat(read(old).damage()).singleElement().asString().contains(part);
        }
    }

    @Test
    void aJobReadsAnEarlierTimePastADamagedSortedRunAndFailsAtALaterOne() throws IOException {
        long intact = compact(1, "one");
        archive.upload(0, songs.put(1, "later"), songs.put(2, "two"), songs.watermark());
        archive.drain();
        alter(names("/layers/").getLast());
        archive.upload(0, songs.watermark());
        try (OldArchives archives =
                new OldArchives(
                        _ -> location, "new", MEMORY_BYTES, () -> archive.nowMicros, () -> {})) {
            ItemSource source = new OldSource((_, _) -> () -> null, archives, MEMORY_BYTES);
            RestorePoint early = RestorePoint.of(found(), songs.table, intact);
            KeyRange empty = new KeyRange(OneGroup.key(2), null);
            assertThatThrownBy(() -> source.open(early, empty))
                    .hasMessageContaining("reading the manifest");
            drain(archives);

            assertThatThrownBy(() -> source.open(early, empty).next())
                    .isInstanceOf(DamagedObjectException.class);
            drain(archives);

            assertThat(source.open(early, empty).next()).isNull();
            RestorePoint late = RestorePoint.of(found(), songs.table, archive.nowMicros);
            assertThatThrownBy(() -> source.open(late, empty))
                    .isInstanceOf(ItemSource.ItemsLostException.class);
        }
    }

    @Test
    void aJobReadsAPartThatWasMissingForAWhile() throws IOException {
        archive.upload(0, songs.put(1, "one"));
        long micros = compact(3, "three");
        String part = names("/layers/").getLast();
        byte[] bytes = archive.store.read(part);
        archive.store.delete(part);
        try (OldArchives archives =
                new OldArchives(
                        _ -> location, "new", MEMORY_BYTES, () -> archive.nowMicros, () -> {})) {
            ItemSource.Cursor cursor =
                    ResumingCursor.of(
                            new OldSource((_, _) -> () -> null, archives, MEMORY_BYTES),
                            RestorePoint.of(found(), songs.table, micros),
                            Optional.of(new KeyRange(OneGroup.key(2), OneGroup.key(3))));
            for (int i = 0; i < 5; i++) {
                drain(archives);
                assertThatThrownBy(cursor::next).isInstanceOf(IOException.class);
            }
            archive.store.replace(part, bytes);
            drain(archives);

            assertThat(cursor.next()).isNull();
        }
    }

    private static void drain(OldArchives archives) throws IOException {
        for (int steps = 0; archives.step() == 0; steps++) {
            assertThat(steps).isLessThan(STEPS_MAX);
        }
    }

    @Test
    void whatARunningArchiverDeletesIsNoDamage() throws IOException {
        for (int stepsBefore = 1; stepsBefore <= 12; stepsBefore++) {
            compact(1, "compacted");
            upload(songs, 2, "unfolded");
            try (OldArchive old = open()) {
                for (int step = 0; step < stepsBefore; step++) {
                    old.step(archive.nowMicros);
                }
                for (int key = 3; key < 10; key++) {
                    compact(key, "merged");
                }
                archive.drainAfter(TestArchive.SECOND * 20);

                assertThat(read(old).damage()).as("after %d steps", stepsBefore).isEmpty();
            }
        }
    }

    @Test
    void theLogObjectsOfAnotherHistoryAreLeftOut() throws IOException {
        compact(1, "first history");
        archive.epochNumber = 3;
        archive.succeed();
        archive.restart(0);
        songs.lsn = 0;
        compact(1, "second history");
        LogObjectName stray = new LogObjectName(TestArchive.CLUSTER, TestArchive.node(1), 99, 1);
        LogObjectWriter writer = new LogObjectWriter(stray, SEAL);
        writer.add(List.of(songs.put(2, "first history"), songs.watermark()));
        assertThat(objects.create(stray.toString(), writer.finish())).isTrue();

        try (OldArchive old = open()) {
            assertThat(latestTexts(read(old), songs)).containsExactly("second history");
            assertThat(read(old).notes())
                    .anyMatch(note -> note.contains("--epoch 0000000000000007"));
        }
    }

    @Test
    void aPlaceNamesWhatIsWrongWithTheChoice() throws IOException {
        assertThatThrownBy(this::found).hasMessageContaining("has no archive of another cluster");
        compact(1, "one");
        assertThatThrownBy(() ->
                        new Location("place", objects, BlockSeal.PLAIN)
                                .find(Optional.empty(), Optional.empty(), ""))
                .isInstanceOf(WrongKeyException.class);
        assertThatThrownBy(() -> location.find(Optional.of("../x"), Optional.empty(), ""))
                .hasMessageContaining("It has cluster (last written");
        assertThatThrownBy(() -> location.find(Optional.empty(), Optional.of(8L), ""))
                .hasMessageContaining("but only 0000000000000007");

        assertThat(objects.create("new/0000000000000001/manifests/x", new byte[1])).isTrue();

        assertThat(found().cluster()).isEqualTo(TestArchive.CLUSTER);
        assertThatThrownBy(() -> location.find(Optional.empty(), Optional.empty(), ""))
                .hasMessageContaining("choose one with --cluster");
    }

    private TableDescriptor descriptorOfSongs(long createdMillis) {
        return new TableDescriptor(
                new TableIdentity("123456789012", "songs", songs.table, createdMillis),
                TableStatus.ACTIVE,
                TableSchema.of(KeySchema.of(new KeyAttribute("p", ScalarType.S))),
                TableSettings.of(TableSettings.Billing.onDemand(0)),
                List.of());
    }

    /** Archives the record of the table, with one global index. */
    private void recordWithIndex(TableId id) {
        TableDescriptor table = descriptorOfSongs(0);
        SecondaryIndex.Global index =
                new SecondaryIndex.Global(
                                "byKey",
                                new IndexKeySchema(List.of(table.key().partitionKey()), List.of()),
                                new IndexProjection(ProjectionType.ALL, List.of()),
                                SecondaryIndex.State.ACTIVE,
                                Throughput.provisioned(5, 5))
                        .withPlacement(new SecondaryIndex.Placement(id, List.of()));
        recordTable(table.withSchema(table.schema().withGlobalIndexes(List.of(index))));
    }

    private void recordTable(TableDescriptor table) {
        var attributes = new LinkedHashMap<>(TableDescriptorCodec.toItem(table).attributes());
        attributes.put("RecordVersion", new AttributeValue.N(DecimalNumber.of(1)));
        archiveRecord(SystemItems.tableKey("123456789012/songs"), new Item(attributes));
    }

    @Test
    void aGlobalIndexIsNoTableWhoseNameIsLost() throws IOException {
        compact(1, "one");
        recordWithIndex(new TableId(2));
        upload(new OneGroup(archive, 2), 1, "of the index");
        upload(new OneGroup(archive, 3), 1, "of a new table");
        upload(songs, 2, "two");
        alter(names("/logs/").getLast());

        try (OldArchive old = open()) {
            var plan =
                    new Inventory(read(old), MEMORY_BYTES, Map.of())
                            .plan(Optional.empty(), List.of());

            assertThat(plan.summary().damage()).last().asString().endsWith("names are lost: 1");
        }
    }

    @ParameterizedTest
    @CsvSource({"240, false", "360, true"})
    void aTableThatNeverBecomesRestorableFallsBehind(int seconds, boolean isBehind)
            throws IOException {
        compact(1, "before the table was open");
        archive.nowMicros += TestArchive.SECOND;
        TableDescriptor table = descriptorOfSongs(archive.nowMicros / 1_000);
        archive.nowMicros += seconds * TestArchive.SECOND;
        recordTable(table);

        try (OldArchive old = open()) {
            Inventory inventory = new Inventory(read(old), MEMORY_BYTES, Map.of());

            assertThat(inventory.isBehind(TableRecord.created(table, null))).isEqualTo(isBehind);
        }
    }

    @ParameterizedTest
    @CsvSource({"ACTIVE, false", "CREATING, true"})
    void aReplicaThatWasStillBeingSeededIsLeftOut(GlobalTable.Status status, boolean isLeftOut)
            throws IOException {
        compact(1, "one");
        TableDescriptor table = descriptorOfSongs(0);
        var replicas = List.of(new GlobalTable.Replica("a", "id", status));
        recordTable(
                table.withSettings(
                        table.settings().withGlobal(new GlobalTable("a", 1, 0, replicas))));
        compact(2, "two");

        try (OldArchive old = open()) {
            var plan =
                    new Inventory(read(old), MEMORY_BYTES, Map.of())
                            .plan(Optional.empty(), List.of());

            assertThat(plan.toString().contains("only some of the items")).isEqualTo(isLeftOut);
        }
    }

    /** Archives the record of a backup that is being created. */
    private void recordCreating(long epoch, long micros) {
        recordCreating(Backup.Type.USER, Optional.of(new RestorePoint(epoch, songs.table, micros)));
    }

    private void recordCreating(Backup.Type type, Optional<RestorePoint> restorePoint) {
        TableDescriptor table = descriptorOfSongs(0);
        BinaryWriter out = new BinaryWriter();
        DerivedCodec.writeBackup(
                out,
                new Backup(
                        Backup.idOf(1, 1),
                        "nightly",
                        type,
                        table,
                        Contents.NONE,
                        1,
                        new Backup.Creating(restorePoint)));
        Item item =
                new Item(
                        new LinkedHashMap<>(Map.of("Backup", new AttributeValue.B(out.toBytes()))));
        archiveRecord(
                PlacementKey.of(new AttributeValue.S("backup"), new AttributeValue.S("nightly")),
                item);
    }

    @ParameterizedTest
    @CsvSource({"USER, LEFT_OUT", "SYSTEM, LOST"})
    void aRestoreLosesTheDeletedTableWhoseBackupWasBeingCreated(
            Backup.Type type, ClusterRestore.State expected) throws IOException {
        compact(1, "one");
        recordCreating(type, Optional.empty());

        try (OldArchive old = open()) {
            Inventory inventory = new Inventory(read(old), MEMORY_BYTES, Map.of());

            assertThat(inventory.plan(Optional.empty(), List.of()).entries())
                    .extracting(planned -> planned.entry().state())
                    .containsExactly(expected);
            assertThat(inventory.promised().entries())
                    .extracting(planned -> planned.entry().state())
                    .containsExactly(ClusterRestore.State.LEFT_OUT);
        }
    }

    @Test
    void aPlanNamesTheReplicasThatATableComesBackWithout() throws IOException {
        compact(1, "one");
        TableDescriptor table = descriptorOfSongs(0);
        var replicas =
                List.of(
                        new GlobalTable.Replica("a", "one", GlobalTable.Status.ACTIVE),
                        new GlobalTable.Replica("b", "two", GlobalTable.Status.ACTIVE));
        recordTable(
                table.withSettings(
                        table.settings().withGlobal(new GlobalTable("a", 1, 0, replicas))));
        compact(2, "two");

        try (OldArchive old = open()) {
            var plan =
                    new Inventory(read(old), MEMORY_BYTES, Map.of())
                            .plan(Optional.empty(), List.of());

            assertThat(plan.entries().getFirst().entry().detail())
                    .isEqualTo("without its replica in b");
        }
    }

    @Test
    void whatIsLeftOfADamagedPartStillNeedsItsKey() throws IOException {
        compact(1, "one");
        String part = names("/layers/").getLast();
        alter(part);
        archive.checkRequest++;
        archive.drain();
        byte[] secret = new byte[ArchiveKey.BYTES];
        secret[0] = 1;
        BlockSeal next = new BlockSeal(List.of(new ArchiveKey(secret)));
        var manifest = new Manifests(archive.epoch()).latestAbove(0).orElseThrow();
        for (String name : names("/manifests/")) {
            objects.delete(name);
        }
        assertThat(
                        new Manifests(
                                        new Epoch(
                                                objects,
                                                next,
                                                TestArchive.CLUSTER,
                                                archive.epochNumber))
                                .publish(manifest))
                .isTrue();

        Location rekeyed = new Location("place", objects, next);
        try (OldArchive old =
                new OldArchive(
                        rekeyed,
                        rekeyed.find(Optional.empty(), Optional.empty(), ""),
                        MEMORY_BYTES)) {
            old.readAgain(true);

            assertThatThrownBy(() -> read(old))
                    .isInstanceOf(WrongKeyException.class)
                    .hasMessageContaining(part);
        }
    }

    private void archiveRecord(PlacementKey key, Item item) {
        OneGroup system = new OneGroup(archive, 0);
        var version =
                new ArchiveRecord.ItemVersion(
                        key,
                        archive.nowMicros,
                        Bytes.wrap(StoredItem.of(item, archive.nowMicros, 1).bytes()));
        archive.nowMicros += TestArchive.SECOND;
        archive.upload(
                0,
                new ArchiveRecord.Entry(system.group, system.table, ++system.lsn, List.of(version)),
                system.watermark());
        archive.drain();
    }

    @ParameterizedTest
    @CsvSource({
        "false, sound, READY",
        "false, altered, LOST",
        "false, missing, LOST",
        "false, unreached, LEFT_OUT",
        "true, sound, READY",
        "true, altered, LOST",
        "true, missing, LOST",
        "true, unreached, LEFT_OUT"
    })
    void aBackupWhoseRecordLagsIsJudgedByItsObjects(
            boolean isInEarlierEpoch, String part, ClusterRestore.State expected)
            throws IOException {
        long micros = compact(1, "one") + (part.equals("unreached") ? TestArchive.DAY : 0);
        long epoch = archive.epochNumber;
        String name = names("/layers/").getFirst();
        archive.pins.add(new Pin(songs.table, micros));
        archive.drain();
        if (isInEarlierEpoch) {
            archive.epochNumber++;
            archive.succeed();
        }
        recordCreating(epoch, micros);
        if (part.equals("altered")) {
            alter(name);
        } else if (part.equals("missing")) {
            objects.delete(name);
        }

        try (OldArchive old = open();
                OldArchives archives =
                        new OldArchives(
                                _ -> location,
                                TestArchive.CLUSTER,
                                MEMORY_BYTES,
                                () -> archive.nowMicros,
                                () -> {})) {
            var orders = new Inventory(read(old), MEMORY_BYTES, Map.of()).orders(List.of());
            for (int steps = 0;
                    !archives.check(orders, 0).values().stream().allMatch(EpochCheck::isComplete);
                    steps++) {
                assertThat(steps).isLessThan(STEPS_MAX);
                archives.checks().step();
            }
            assertThat(new Inventory(read(old), MEMORY_BYTES, archives.check(orders, 0)).backups())
                    .extracting(backup -> backup.entry().state())
                    .containsExactly(expected);
        }
    }
}
