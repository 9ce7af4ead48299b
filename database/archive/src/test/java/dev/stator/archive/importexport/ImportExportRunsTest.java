package dev.stator.archive.importexport;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.luben.zstd.ZstdOutputStream;
import dev.stator.archive.jobs.ArchiveWorker;
import dev.stator.archive.jobs.ItemSource;
import dev.stator.archive.jobs.JobRun;
import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.DecimalNumber;
import dev.stator.model.Item;
import dev.stator.model.ItemSize;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeySchema;
import dev.stator.model.table.ScalarType;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableIdentity;
import dev.stator.model.table.TableSchema;
import dev.stator.model.table.TableSettings;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.importexport.BucketPath;
import dev.stator.protocol.importexport.ExportFilter;
import dev.stator.protocol.importexport.ImportExport;
import dev.stator.protocol.importexport.ImportExportSpec;
import dev.stator.protocol.importexport.ImportExportSpec.Compression;
import dev.stator.protocol.importexport.ImportExportSpec.Format;
import dev.stator.protocol.jobs.FileProgress;
import dev.stator.protocol.jobs.JobOrder;
import dev.stator.protocol.jobs.JobProgress;
import dev.stator.protocol.jobs.JobScope;
import dev.stator.protocol.jobs.JobWorker;
import dev.stator.protocol.jobs.LoadPort;
import dev.stator.protocol.jobs.RestorePoint;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what exports write and what imports read, from any checkpoint on. */
@Tag("slow")
class ImportExportRunsTest {
    private static final BucketPath PATH =
            new BucketPath("own", Optional.empty(), Optional.empty());
    private static final KeySchema KEY = KeySchema.of(new KeyAttribute("pk", ScalarType.N));
    private static final TableDescriptor TABLE =
            new TableDescriptor(
                    new TableIdentity("123456789012", "orders", new TableId(7), 0),
                    TableStatus.ACTIVE,
                    TableSchema.of(KEY),
                    TableSettings.of(TableSettings.Billing.onDemand(0)),
                    List.of());

    private final MemoryBucket bucket = new MemoryBucket();
    private final List<Item> loaded = new ArrayList<>();
    private MemoryBucket.Fault archiveFault = (_, _) -> {};
    private int archiveReads;

    private static ImportExport transferOf(ImportExportSpec spec) {
        return new ImportExport(
                9,
                TABLE,
                "local",
                "token",
                spec,
                1_000,
                2_000,
                ImportExport.Outcome.inProgress(ImportExport.Counts.NONE));
    }

    private static Item item(int key, String value) {
        AttributesBuilder item = new AttributesBuilder();
        item.put("pk", new AttributeValue.N(DecimalNumber.of(key)));
        item.put("v", new AttributeValue.S(value));
        return item.toItem();
    }

    private static String line(int key) {
        return "{\"Item\":{\"pk\":{\"N\":\"" + key + "\"},\"v\":{\"S\":\"x\"}}}\n";
    }

    private static byte[] compressed(Compression compression, String text) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out =
                switch (compression) {
                    case NONE -> bytes;
                    case GZIP -> new GZIPOutputStream(bytes);
                    case ZSTD -> new ZstdOutputStream(bytes);
                }) {
            out.write(text.getBytes(UTF_8));
        }
        return bytes.toByteArray();
    }

    private ImportFeed feed(Format format, Compression compression, JobProgress from)
            throws IOException {
        return new ImportFeed(
                new JobOrder.Import(
                        transferOf(
                                new ImportExportSpec.Import(
                                        PATH,
                                        format,
                                        compression,
                                        Optional.empty(),
                                        List.of(),
                                        Optional.empty())),
                        true),
                JobScope.WHOLE,
                bucket,
                from);
    }

    @Test
    void anImportOfOneObjectReadsNoOther() throws IOException {
        var asked =
                new ImportExportSpec.Import(
                        new BucketPath("own", Optional.empty(), Optional.of("data")),
                        Format.CSV,
                        Compression.NONE,
                        Optional.empty(),
                        List.of(),
                        Optional.empty());
        var order = new JobOrder.Import(transferOf(new ImportExportSpec.ObjectImport(asked)), true);
        bucket.objects.put("data", "pk\n1\n".getBytes(UTF_8));
        try (ImportFeed feed = new ImportFeed(order, JobScope.WHOLE, bucket, JobProgress.NONE)) {
            while (!feed.hasEnded()) {
                if (feed.needsFetch()) {
                    feed.fetch();
                }
                Optional.ofNullable(feed.next()).ifPresent(row -> loaded.add(row.item()));
            }
        }
        assertThat(loaded).hasSize(1);

        bucket.objects.put("data.old", "pk\n2\n".getBytes(UTF_8));

        assertThatThrownBy(() -> new ImportFeed(order, JobScope.WHOLE, bucket, JobProgress.NONE))
                .isInstanceOf(BucketException.class)
                .hasMessageContaining("s3:GetObject");
    }

    /** Reads all, and begins again at the checkpoint after so many rows. */
    private JobProgress load(Format format, Compression compression, int rowsPerRun)
            throws IOException {
        JobProgress progress = JobProgress.NONE;
        for (boolean hasEnded = false; !hasEnded; ) {
            try (ImportFeed feed = feed(format, compression, progress)) {
                long end = (long) loaded.size() + rowsPerRun;
                while (!feed.hasEnded() && loaded.size() < end) {
                    if (feed.needsFetch()) {
                        feed.fetch();
                    }
                    Optional.ofNullable(feed.next()).ifPresent(row -> loaded.add(row.item()));
                }
                hasEnded = feed.hasEnded();
                progress = feed.progress();
            }
        }
        return progress;
    }

    @ParameterizedTest
    @EnumSource
    void anImportThatResumesAfterEachRowCountsEverythingOnce(Compression compression)
            throws IOException {
        bucket.objects.put("a", compressed(compression, line(1) + "{\"Item\":{}}\n" + line(2)));
        bucket.objects.put("b", new byte[0]);
        bucket.objects.put("c", compressed(compression, line(3) + "{\"Item\":\n" + line(99)));
        bucket.objects.put("d", compressed(compression, "\uFEFF" + line(4)));

        JobProgress progress = load(Format.DYNAMODB_JSON, compression, 1);

        assertThat(loaded).containsExactly(item(1, "x"), item(2, "x"), item(3, "x"), item(4, "x"));
        assertThat(List.of(progress.items(), progress.files().errors(), progress.files().files()))
                .containsExactly(4L, 2L, 4L);
        assertThat(progress.files().firstError()).startsWith("item 2 of 'a': ");
    }

    @Test
    void itemsMayShareALineOrSpanSeveral() throws IOException {
        String text =
                line(1).strip()
                        + line(2).strip().replace("x", "}\\\"{")
                        + " \r"
                        + line(3).replace("{", "\n{\n")
                        + line(4);
        bucket.objects.put("a", text.getBytes(UTF_8));

        assertThat(load(Format.DYNAMODB_JSON, Compression.NONE, 1).files().errors()).isZero();
        assertThat(loaded)
                .containsExactly(item(1, "x"), item(2, "}\"{"), item(3, "x"), item(4, "x"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    DYNAMODB_JSON | {"pk":1,"":1} | Empty attribute name
                    DYNAMODB_JSON | {"pk":1,"l":[{"":1}]} | Empty attribute name
                    DYNAMODB_JSON | {"pk":1,"LONG":1} | too large
                    ION | {Item:{pk:1.,m:{"":1.}}} | Empty attribute name
                    DYNAMODB_JSON | {"Metadata":{},"Keys":{"pk":{"N":"1"}},"NewImage":{"pk":{"N":"1"}}} | incremental
                    ION | {Record:{Keys:{pk:1.},NewImage:{pk:1.}}} | incremental
                    DYNAMODB_JSON | {"Item":{"pk":{"N":"1"} | before its quotes and brackets are closed
                    DYNAMODB_JSON | {"pk":[1}} | unexpected text in '{"pk":[1}}'
                    DYNAMODB_JSON | {/*a*/} | unexpected text in '{/*a*/}'
                    ION | {Item:{pk 1}} | bracket in {Item:{pk 1}}
                    """)
    void aBadRecordIsAnErrorThatSaysWhatIsWrong(Format format, String text, String error)
            throws IOException {
        bucket.objects.put("a", text.replace("LONG", "n".repeat(65_536)).getBytes(UTF_8));

        assertThat(load(format, Compression.NONE, 1).files().firstError()).contains(error);
        assertThat(loaded).isEmpty();
    }

    @Test
    void csvHasStringsButForItsKeys() throws IOException {
        bucket.objects.put(
                "a",
                "v,pk,none\r\n\" 1,\n\"\"\",1,\r\n007,2,\r\nx,y,\r\nshort,3\r\n".getBytes(UTF_8));

        JobProgress progress = load(Format.CSV, Compression.NONE, 1);

        assertThat(loaded).containsExactly(item(1, " 1,\n\""), item(2, "007"));
        assertThat(progress.files().errors()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"DYNAMODB_JSON,GZIP,' '", "ION,ZSTD,{", "CSV,ZSTD,x"})
    void anObjectThatExpandsWithoutAnItemIsGivenUp(
            Format format, Compression compression, String filler) throws IOException {
        bucket.objects.put(
                "bomb",
                compressed(compression, filler.repeat(ObjectRecords.RECORD_BYTES_MAX * 5 / 4)));

        assertThat(load(format, compression, 1).files().firstError())
                .contains("more than 4 MiB of text", "rest of the object");
    }

    @ParameterizedTest
    @EnumSource(names = {"GZIP", "ZSTD"})
    void anObjectThatIsCutShortIsAnError(Compression compression) throws IOException {
        byte[] whole = compressed(compression, line(1) + line(2));
        bucket.objects.put("cut", Arrays.copyOf(whole, whole.length - 3));

        assertThat(load(Format.DYNAMODB_JSON, compression, 9).files().firstError())
                .contains("not complete and valid " + compression);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    pk;v  | UTF-8  | NONE | no column 'pk'. With the Delimiter ',', it has 'pk;v'
                    pk,v  | UTF-16 | NONE | it is text in UTF-16BE; save it as UTF-8
                    pk,v  | UTF-8  | ZSTD | compressed by zstd, and InputCompressionType is NONE
                    """)
    void anObjectOfAnotherKindIsNamed(
            String header, String charset, Compression compression, String error)
            throws IOException {
        String text = header + "\n1\n";
        bucket.objects.put(
                "a",
                compression == Compression.NONE
                        ? text.getBytes(Charset.forName(charset))
                        : compressed(compression, text));

        assertThat(load(Format.CSV, Compression.NONE, 9).files().firstError()).contains(error);
    }

    @Test
    void anOutageIsNoErrorOfAnItemAndAReplacedObjectEndsTheJob() throws IOException {
        bucket.objects.put("a", compressed(Compression.GZIP, line(1) + line(2)));
        bucket.failsFrom = 0;
        assertThatThrownBy(() -> load(Format.DYNAMODB_JSON, Compression.GZIP, 9))
                .hasMessage("the bucket is away");

        bucket.failsFrom = Long.MAX_VALUE;
        try (ImportFeed feed = feed(Format.DYNAMODB_JSON, Compression.GZIP, JobProgress.NONE)) {
            while (feed.needsFetch()) {
                feed.fetch();
            }
            assertThat(feed.next()).isNotNull();
            bucket.objects.put("a", compressed(Compression.GZIP, line(3)));
            assertThatThrownBy(() -> feed(Format.DYNAMODB_JSON, Compression.GZIP, feed.progress()))
                    .isInstanceOf(BucketException.class);
        }
    }

    private ExportRun export(List<Item> items, ExportFilter filter, JobProgress from)
            throws IOException {
        ImportExport export =
                transferOf(
                        new ImportExportSpec.Export(
                                PATH,
                                Format.DYNAMODB_JSON,
                                false,
                                Optional.empty(),
                                Optional.empty(),
                                ImportExportSpec.Sse.NONE,
                                filter));
        ItemSource source =
                (_, range) -> {
                    Iterator<ItemSource.Entry> entries =
                            items.stream()
                                    .map(item ->
                                            new ItemSource.Entry(
                                                    KEY.placementKey(item),
                                                    StoredItem.of(item, 1, ItemSize.of(item))))
                                    .filter(entry -> range.contains(entry.key()))
                                    .sorted(Comparator.comparing(ItemSource.Entry::key))
                                    .iterator();
                    return () -> {
                        archiveFault.apply(++archiveReads, new byte[0]);
                        return entries.hasNext() ? entries.next() : null;
                    };
                };
        return new ExportRun(
                new ExportRecords(
                        source,
                        new JobOrder.Export(
                                export,
                                export.pointsInTime().stream()
                                        .map(micros ->
                                                new RestorePoint(1, export.table().id(), micros))
                                        .toList()),
                        JobScope.WHOLE,
                        from),
                new ExportFiles(export, JobScope.WHOLE, new ConfirmingBucket(bucket), () -> 3_000),
                JobScope.WHOLE,
                from);
    }

    private static void finish(ExportRun run) throws IOException {
        while (run.state() != JobWorker.State.DONE) {
            run.step(true);
        }
    }

    private List<String> dataKeys() {
        return bucket.objects.keySet().stream().filter(key -> key.contains("/data/")).toList();
    }

    @Test
    void anExportWritesTheSameObjectsIfEveryOtherCallFails() throws IOException {
        List<Item> items =
                IntStream.range(0, 25).mapToObj(key -> item(key, "x".repeat(400_000))).toList();
        finish(export(items, ExportFilter.NONE, JobProgress.NONE));
        Map<String, byte[]> expected = Map.copyOf(bucket.objects);
        bucket.objects.clear();
        archiveFault =
                (call, _) -> {
                    if (call % 2 == 0) {
                        throw new IOException("cut");
                    }
                };
        bucket.writeFault = archiveFault;

        ExportRun run = export(items, ExportFilter.NONE, JobProgress.NONE);
        for (int i = 0; i < 100 && run.state() != JobWorker.State.DONE; i++) {
            try {
                run.step(true);
            } catch (IOException e) {
                assertThat(e).hasMessage("cut");
            }
        }

        assertThat(run.state()).isEqualTo(JobWorker.State.DONE);
        assertThat(bucket.objects).containsExactlyInAnyOrderEntriesOf(expected);
    }

    @Test
    void anExportWritesAgainWhatTheBucketHasConfirmedAndLacks() throws IOException {
        finish(export(List.of(item(1, "x")), ExportFilter.NONE, JobProgress.NONE));
        Map<String, byte[]> expected = Map.copyOf(bucket.objects);
        bucket.objects.clear();
        bucket.dropsWrites = true;

        ExportRun run = export(List.of(item(1, "x")), ExportFilter.NONE, JobProgress.NONE);
        for (int i = 0; i < 100 && run.state() != JobWorker.State.DONE; i++) {
            try {
                run.step(true);
            } catch (IOException e) {
                assertThat(e).hasMessageContaining("does not list");
            }
        }

        assertThat(bucket.objects).containsExactlyInAnyOrderEntriesOf(expected);
    }

    @Test
    void aResumedExportWritesTheSameFilesAndMissesALostOne() throws IOException {
        List<Item> items =
                IntStream.range(0, 25).mapToObj(key -> item(key, "x".repeat(400_000))).toList();
        ExportRun first = export(items, ExportFilter.NONE, JobProgress.NONE);
        while (first.progress().items() == 0) {
            first.step(true);
        }
        JobProgress checkpoint = first.progress();
        finish(first);
        List<String> written = dataKeys();

        ExportRun second = export(items, ExportFilter.NONE, checkpoint);
        finish(second);

        assertThat(dataKeys()).hasSize(2).isEqualTo(written);
        assertThat(second.progress()).isEqualTo(first.progress());
        assertThat(second.progress().items()).isEqualTo(items.size());
        bucket.objects.remove(written.getFirst());
        assertThatThrownBy(() -> finish(export(items, ExportFilter.NONE, checkpoint)))
                .hasMessageContaining("Data files were deleted");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    pk = :two | | {"Item":{"v":{"S":"v2"}}}
                     | pk > :two | {"Item":{"v":{"S":"v3"}}}
                    pk = :two | attribute_not_exists(v) | ''
                    """)
    void aFilterChoosesItemsAndAttributes(
            @Nullable String keys, @Nullable String filter, String text) throws IOException {
        SequencedMap<String, AttributeValue> values =
                new LinkedHashMap<>(Map.of(":two", new AttributeValue.N(DecimalNumber.of(2))));

        finish(
                export(
                        List.of(item(1, "v1"), item(2, "v2"), item(3, "v3")),
                        new ExportFilter(
                                Optional.ofNullable(keys),
                                Optional.ofNullable(filter),
                                Optional.of("v"),
                                Optional.empty(),
                                Optional.of(values)),
                        JobProgress.NONE));

        try (InputStream in =
                new GZIPInputStream(
                        new ByteArrayInputStream(
                                Objects.requireNonNull(
                                        bucket.objects.get(dataKeys().getFirst()))))) {
            assertThat(new String(in.readAllBytes(), UTF_8).strip()).isEqualTo(text);
        }
    }

    /** Runs an import of all objects in the worker, up to its end. */
    private JobWorker.Report imported(Format format, Compression compression) {
        loaded.clear();
        bucket.reads = 0;
        AtomicLong nanos = new AtomicLong();
        ItemSource none = (_, _) -> () -> null;
        LoadPort port =
                (_, rows, then) -> {
                    rows.forEach(row -> loaded.add(row.item()));
                    then.accept(new LoadPort.Loaded());
                };
        ArchiveWorker worker =
                new ArchiveWorker(
                        none,
                        new ImportExportRuns((_, _) -> bucket, none, () -> 0),
                        new JobRun.Context(port, nanos::get, () -> {}),
                        ArchiveWorker.Concurrency.NONE);
        ImportExport importExport =
                transferOf(
                        new ImportExportSpec.Import(
                                PATH,
                                format,
                                compression,
                                Optional.empty(),
                                List.of(),
                                Optional.empty()));
        worker.assign(
                List.of(
                        new JobOrder(
                                1,
                                "a",
                                new JobOrder.Import(importExport, true),
                                JobProgress.NONE,
                                true)));
        for (int i = 0; i < 1_000; i++) {
            nanos.addAndGet(worker.step() * 1_000_000);
        }
        return worker.reports().getFirst();
    }

    private FileProgress imported(Format format, Compression compression, byte[]... parts) {
        ByteArrayOutputStream object = new ByteArrayOutputStream();
        Arrays.stream(parts).forEach(object::writeBytes);
        bucket.objects.put("a", object.toByteArray());
        JobWorker.Report report = imported(format, compression);
        assertThat(report.state()).as(report.reason()).isEqualTo(JobWorker.State.DONE);
        return report.progress().files();
    }

    private static byte[] repeated(byte[] part, int times) {
        return new String(part, ISO_8859_1).repeat(times).getBytes(ISO_8859_1);
    }

    @ParameterizedTest
    @EnumSource(names = {"GZIP", "ZSTD"})
    void emptyMembersAreSkippedUpToABound(Compression compression) throws IOException {
        byte[] empty = compressed(compression, "");
        byte[] one = compressed(compression, line(1));

        assertThat(
                        imported(
                                        Format.DYNAMODB_JSON,
                                        compression,
                                        one,
                                        repeated(empty, 50_000),
                                        one)
                                .errors())
                .isZero();
        assertThat(loaded).hasSize(2);
        assertThat(
                        imported(
                                        Format.DYNAMODB_JSON,
                                        compression,
                                        repeated(
                                                empty,
                                                2 * ObjectBytes.AHEAD_BYTES / empty.length + 1),
                                        one)
                                .firstError())
                .contains("8 MiB of the object");
    }

    @ParameterizedTest
    @EnumSource(names = {"GZIP", "ZSTD"})
    void aLaterMemberThatIsCutOrDamagedIsAnError(Compression compression) throws IOException {
        byte[] first = compressed(compression, line(1).repeat(20));
        byte[] second = compressed(compression, line(2));
        for (int length = 1; length < second.length; length++) {
            assertThat(
                            imported(
                                            Format.DYNAMODB_JSON,
                                            compression,
                                            first,
                                            Arrays.copyOf(second, length))
                                    .firstError())
                    .as("%d bytes", length)
                    .contains("not complete and valid");
        }
        second[0] ^= 1;
        assertThat(imported(Format.DYNAMODB_JSON, compression, first, second).errors()).isOne();
    }

    private static byte[] ranges(int count) {
        return (line(1) + " ".repeat(ObjectBytes.RANGE_BYTES - line(1).length()))
                .repeat(count)
                .getBytes(UTF_8);
    }

    @Test
    void aFailedReadIsRepeatedWhereItFailed() {
        bucket.fault =
                (read, _) -> {
                    if (read % 2 == 0) {
                        throw new IOException("cut");
                    }
                };

        assertThat(imported(Format.DYNAMODB_JSON, Compression.NONE, ranges(12)).errors()).isZero();
        assertThat(loaded).hasSize(12);
        assertThat(bucket.reads).isEqualTo(1 + 2 * (12 + 4));
    }

    @ParameterizedTest
    @CsvSource({"2,2", "10,2", "10,3", "10,5", "10,6", "10,13"})
    void aWrongAnswerAboutAnObjectWithMd5IsReadAgain(int ranges, int wrongRead) {
        flipReads(wrongRead, wrongRead);

        assertThat(imported(Format.DYNAMODB_JSON, Compression.NONE, ranges(ranges)).errors())
                .isZero();
        assertThat(loaded).hasSize(ranges).containsOnly(item(1, "x"));
    }

    private void flipReads(int first, int last) {
        bucket.fault =
                (read, answer) -> {
                    if (read >= first && read <= last) {
                        answer[line(1).indexOf('x')] ^= 1;
                    }
                };
    }

    @ParameterizedTest
    @CsvSource({"1,1000", "9,3"})
    void wrongAnswersThatAgreeFailTheImportByItsMd5(int ranges, int lastWrongRead) {
        bucket.objects.put("a", ranges(ranges));
        flipReads(2, lastWrongRead);

        assertThat(imported(Format.DYNAMODB_JSON, Compression.NONE).reason())
                .contains("S3Error", "MD5");
    }

    @Test
    void wrongAnswersBeforeACheckpointAreNoticedBehindIt() {
        bucket.objects.put("a", ranges(17));
        flipReads(2, 3);

        assertThatThrownBy(() -> load(Format.DYNAMODB_JSON, Compression.NONE, 1))
                .hasMessageContaining("gave different bytes");
    }

    @Test
    void anObjectThatIsMissingOnlyInSomeAnswersIsImported() {
        bucket.isEncrypted = true;
        bucket.emptiesLists = true;
        bucket.fault =
                (read, _) -> {
                    if (read > 1 && read < 4) {
                        throw BucketException.changed("a");
                    }
                };

        imported(Format.DYNAMODB_JSON, Compression.NONE, ranges(1));
        assertThat(loaded).hasSize(1);
    }

    @Test
    void anObjectThatVanishesAfterTheFirstListFailsTheImport() throws IOException {
        bucket.objects.put("a", line(1).getBytes(UTF_8));
        try (ImportFeed feed = feed(Format.DYNAMODB_JSON, Compression.NONE, JobProgress.NONE)) {
            feed.fetch();
            bucket.objects.clear();
            assertThatThrownBy(feed::fetch).hasMessageContaining("Objects were deleted");
        }
    }

    @ParameterizedTest
    @Timeout(30)
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ION | {pk:0x#}
                    ION | {pk:-0b#}
                    ION | {pk:#.#}
                    ION | {pk:1d#}
                    ION | {pk:1,v:[{a:/*/ */#}]}
                    ION | $ion_symbol_table::{imports:[{name:"a",version:1,max_id:0x#}]}
                    DYNAMODB_JSON | {"pk":#}
                    DYNAMODB_JSON | {"Item":{"pk":{"N":"#.#"}}}
                    CSV | pk\\n#
                    """)
    void aLongNumberIsRefusedBeforeItIsParsed(Format format, String text) {
        FileProgress files =
                imported(
                        format,
                        Compression.NONE,
                        text.translateEscapes()
                                .replace("#", "1".repeat(2_000_000))
                                .getBytes(UTF_8));

        assertThat(files.errors()).isOne();
        assertThat(files.firstError()).contains(format == Format.ION ? "1000 digits" : "item 1");
    }

    @Test
    void ionHasLocalSymbolTablesAndLongStringsOfDigits() {
        String digits = "7".repeat(5_000);
        String text =
                """
                $ion_1_0 $ion_symbol_table::{symbols:["Item","pk"]} {$10:{$11:1,v:"%s"}}
                $ion_symbol_table::
                {imports:$ion_symbol_table, symbols:["v"]}
                {$10:{$11:2,$12:"x"}}
                $ion_symbol_table::{symbols:["v","pk"]}
                {$11:3,$10:"x"}
                $ion_1_0 {pk:4,v:"x"}
                {$11:5,$10:"x"}
                """
                        .formatted(digits);

        assertThat(imported(Format.ION, Compression.NONE, text.getBytes(UTF_8)).firstError())
                .startsWith("item 5 ");
        assertThat(loaded)
                .containsExactly(item(1, digits), item(2, "x"), item(3, "x"), item(4, "x"));
    }

    @ParameterizedTest
    @CsvSource({"true,2", "true,9", "false,2", "false,9"})
    void aWrongAnswerAboutAnObjectWithoutMd5IsReadAgain(boolean isEncrypted, int ranges) {
        bucket.isEncrypted = isEncrypted;
        bucket.parts = isEncrypted ? "" : "-2";
        bucket.fault =
                (read, answer) -> {
                    if (read % 5 == 2) {
                        answer[line(1).indexOf('x')] ^= 1;
                    }
                };

        imported(Format.DYNAMODB_JSON, Compression.NONE, ranges(ranges));

        assertThat(loaded).hasSize(ranges).containsOnly(item(1, "x"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {pk:1}\\0\\0\\0{pk:3} | no Ion
                    {pk:1}\\n\\0\\0\\0 | no Ion
                    [{pk:1}, | ends within a list
                    """)
    void ionThatHasLostItemsIsAnError(String text, String error) {
        assertThat(
                        imported(
                                        Format.ION,
                                        Compression.NONE,
                                        text.translateEscapes().getBytes(UTF_8))
                                .firstError())
                .contains(error);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "imports:/**/$3",
                "$6:'\\x24ion_symbol_table'",
                "'i\\x6dports':$3",
                "'''imp''' '''orts''':$3"
            })
    void aSymbolTableExtendsTheLastOneInAnySpelling(String field) {
        String text =
                "$ion_symbol_table::{symbols:[\"v\"]} $ion_symbol_table::{%s,symbols:[\"w\"]} {pk:1,$10:\"x\"}"
                        .formatted(field);

        FileProgress files = imported(Format.ION, Compression.NONE, text.getBytes(UTF_8));

        assertThat(loaded).as(files.firstError()).containsExactly(item(1, "x"));
    }

    @Test
    void aFeedPausesAfterMuchTextEvenIfItHasItems() throws IOException {
        bucket.objects.put(
                "a", compressed(Compression.ZSTD, (" ".repeat(1 << 20) + line(1)).repeat(9)));
        try (ImportFeed feed = feed(Format.DYNAMODB_JSON, Compression.ZSTD, JobProgress.NONE)) {
            while (feed.needsFetch()) {
                feed.fetch();
            }
            while (feed.next() != null) {
                assertThat(feed.progress().items()).isLessThan(3);
            }
            assertThat(feed.next()).isNotNull();
        }
    }

    @Test
    void aCarriageReturnEndsACommentOfIon() {
        imported(
                Format.ION,
                Compression.NONE,
                "// a\r{pk:1, // b\rv:\"x\"} // c\r{pk:2,v:\"x\"}".getBytes(UTF_8));

        assertThat(loaded).containsExactly(item(1, "x"), item(2, "x"));
    }

    @Test
    void aLongSymbolCountsEachTimeThatItIsUsed() {
        String text =
                "$ion_symbol_table::{symbols:[\"%s\"]} {pk:1,v:[%s]}"
                        .formatted("x".repeat(60_000), "{$10:1},".repeat(30));

        assertThat(imported(Format.ION, Compression.NONE, text.getBytes(UTF_8)).firstError())
                .contains("more than an item of 400 KB can hold");
    }
}
