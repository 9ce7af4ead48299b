package dev.stator.archive.manifest;

import dev.stator.archive.manifest.Sharing.Order;
import dev.stator.archive.objects.ObjectStore;
import dev.stator.archive.sortedrun.Damage;
import dev.stator.archive.sortedrun.SortedRun;
import dev.stator.archive.sortedrun.SortedRunRange;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admin.TermEnd;
import dev.stator.protocol.archive.ArchiveReport.Uploaded;
import dev.stator.protocol.archive.ArchiveStatus.CompactedUploads;
import dev.stator.protocol.archive.ArchiveStatus.Finding.Kind;
import dev.stator.protocol.archive.ArchiveStatus.Gap;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Encodes the content of a manifest. Every record is its components in the order of their
 * declaration. Numbers are varints, but tokens, incarnations, serials and the ids of nodes and full
 * copies have eight bytes. A list, a key or a text has its length first; what may be absent has a
 * byte 0 or 1.
 */
public final class ManifestCodec {
    /** A kind's code is its index in this list. */
    private static final List<Kind> KINDS =
            List.of(
                    Kind.HOLE,
                    Kind.COPIES_DIFFER,
                    Kind.OBJECT_MISSING,
                    Kind.OBJECT_ALTERED,
                    Kind.CONTRADICTED,
                    Kind.TOO_LARGE,
                    Kind.LATE_WRITE,
                    Kind.COPY);

    private static final List<Order> ORDERS =
            List.of(Order.EARLIER, Order.UNKNOWN, Order.CONCURRENT);

    private final int version;

    private ManifestCodec(int version) {
        this.version = version;
    }

    /** Writes a sorted run as a manifest of version 2 has it. */
    public static void writeSortedRun(BinaryWriter out, SortedRun sortedRun) {
        new ManifestCodec(2).write(out, sortedRun);
    }

    public static SortedRun readSortedRun(BinaryReader in) {
        return new ManifestCodec(2).sortedRun(in);
    }

    /** Writes a table as a manifest of version 2 has it. */
    public static void writeTable(BinaryWriter out, TableHistory table) {
        new ManifestCodec(2).write(out, table);
    }

    public static TableHistory readTable(BinaryReader in) {
        return new ManifestCodec(2).table(in);
    }

    static byte[] encode(Manifest manifest) {
        return new ManifestCodec(manifest.head().version()).write(manifest);
    }

    private byte[] write(Manifest manifest) {
        BinaryWriter out = new BinaryWriter();
        Manifest.Head head = manifest.head();
        out.writeVarint(head.number());
        out.writeFixed64(head.token());
        numbers(out, head.publishedMicros(), head.fullMergeMicros());
        if (version >= 2) {
            out.writeVarint(head.retentionMicros());
        }
        list(out, manifest.compacted(), compacted -> write(out, compacted));
        list(out, manifest.sortedRuns(), sortedRun -> write(out, sortedRun));
        list(
                out,
                manifest.tables(),
                table ->
                        write(
                                out,
                                version >= 2
                                        ? table
                                        : table.withGapsInSpans(head.publishedMicros())));
        list(out, manifest.findings(), finding -> write(out, finding));
        if (version >= 2) {
            write(out, manifest.sharing());
        }
        return out.toByteArray();
    }

    /**
     * @throws MalformedEncodingException if the bytes are no manifest
     */
    static Manifest decode(int version, byte[] bytes) {
        return new ManifestCodec(version).manifest(new BinaryReader(bytes));
    }

    static byte[] encodeSection(List<CompactedUploads> compacted, List<TableHistory> tables) {
        ManifestCodec codec = new ManifestCodec(2);
        BinaryWriter out = new BinaryWriter();
        list(out, compacted, node -> write(out, node));
        list(out, tables, table -> codec.write(out, table));
        return out.toByteArray();
    }

    /** Decodes a section that the index names, and adds its tables to a list. */
    static Section decodeSection(Section indexed, byte[] bytes, List<TableHistory> tables) {
        ManifestCodec codec = new ManifestCodec(2);
        BinaryReader in = new BinaryReader(bytes);
        List<CompactedUploads> compacted = list(in, () -> compacted(in));
        tables.addAll(list(in, () -> codec.table(in)));
        in.expectEnd();
        return new Section(indexed.first(), indexed.number(), indexed.serial(), compacted);
    }

    private Manifest manifest(BinaryReader in) {
        Manifest manifest =
                new Manifest(
                        head(in),
                        list(in, () -> compacted(in)),
                        list(in, () -> sortedRun(in)),
                        list(in, () -> table(in)),
                        list(in, () -> finding(in)),
                        version >= 2 ? sharing(in) : Sharing.NONE);
        in.expectEnd();
        return manifest;
    }

    private Manifest.Head head(BinaryReader in) {
        long number = in.readVarint();
        long token = in.readFixed64();
        long publishedMicros = in.readVarint();
        return new Manifest.Head(
                version,
                number,
                token,
                publishedMicros,
                in.readVarint(),
                version >= 2 ? in.readVarint() : publishedMicros);
    }

    private static void write(BinaryWriter out, CompactedUploads compacted) {
        write(out, compacted.node());
        list(
                out,
                compacted.incarnations(),
                incarnation -> {
                    out.writeFixed64(incarnation.incarnation());
                    out.writeVarint(incarnation.sequence());
                });
    }

    private static CompactedUploads compacted(BinaryReader in) {
        return new CompactedUploads(
                node(in), list(in, () -> new Uploaded(in.readFixed64(), in.readVarint())));
    }

    private void write(BinaryWriter out, SortedRun sortedRun) {
        out.writeVarint(sortedRun.id().manifest());
        out.writeFixed64(sortedRun.id().serial());
        out.writeBytes(sortedRun.firstBound());
        list(
                out,
                sortedRun.files(),
                file -> {
                    out.writeVarint(file.number());
                    out.writeBytes(file.lastBound());
                    numbers(out, file.indexOffset(), file.sizeBytes(), file.oldestMicros());
                    if (version >= 2) {
                        list(
                                out,
                                List.copyOf(file.tables().entrySet()),
                                table -> numbers(out, table.getKey().value(), table.getValue()));
                        out.writeBoolean(file.damage().isPresent());
                        file.damage().ifPresent(damage -> write(out, damage));
                    }
                });
        // Version 1 cannot store damage. A zero makes the next archiver check the sorted run at
        // once.
        out.writeVarint(version < 2 && sortedRun.isDamaged() ? 0 : sortedRun.checkedMicros());
    }

    private SortedRun sortedRun(BinaryReader in) {
        SortedRun.Id id = new SortedRun.Id(in.readVarint(), in.readFixed64());
        return new SortedRun(id, in.readBytes(), list(in, () -> file(in)), in.readVarint());
    }

    private SortedRun.RunFile file(BinaryReader in) {
        SortedRun.RunFile file =
                new SortedRun.RunFile(
                        in.readVarint32(),
                        in.readBytes(),
                        in.readVarint32(),
                        in.readVarint32(),
                        in.readVarint(),
                        version >= 2 ? tablesOfFile(in) : new TreeMap<>(),
                        version >= 2 && in.readBoolean()
                                ? Optional.of(damage(in))
                                : Optional.empty());
        if (file.indexOffset() <= 2 * Integer.BYTES
                || file.indexOffset() >= file.sizeBytes()
                || file.sizeBytes() > ObjectStore.OBJECT_BYTES_MAX) {
            throw new MalformedEncodingException("an impossible part: " + file);
        }
        return file;
    }

    private static SortedMap<TableId, Long> tablesOfFile(BinaryReader in) {
        SortedMap<TableId, Long> tables = new TreeMap<>();
        for (int left = in.readCount(2); left > 0; left--) {
            tables.put(new TableId(in.readVarint()), in.readVarint());
        }
        return tables;
    }

    private static void write(BinaryWriter out, Damage damage) {
        out.writeBoolean(damage.isMissing());
        out.writeString(damage.cause());
        list(
                out,
                damage.lost(),
                keys -> {
                    out.writeBytes(keys.from());
                    out.writeBytes(keys.end());
                });
    }

    private static Damage damage(BinaryReader in) {
        return new Damage(
                in.readBoolean(),
                in.readString(),
                list(in, () -> new SortedRunRange(in.readBytes(), in.readBytes())));
    }

    private static void write(BinaryWriter out, DamageGap gap) {
        out.writeVarint(gap.sortedRun().manifest());
        out.writeFixed64(gap.sortedRun().serial());
        out.writeVarint(gap.file());
        write(out, gap.range());
        list(out, List.copyOf(gap.floors()), out::writeVarint);
        out.writeVarint(gap.fromMicros());
        out.writeBoolean(gap.isAccepted());
    }

    private static DamageGap gap(BinaryReader in) {
        return new DamageGap(
                new SortedRun.Id(in.readVarint(), in.readFixed64()),
                in.readVarint32(),
                range(in),
                new TreeSet<>(list(in, in::readVarint)),
                in.readVarint(),
                in.readBoolean());
    }

    private void write(BinaryWriter out, TableHistory table) {
        TableHistory.Retention retention = table.retention();
        numbers(out, table.id().value(), retention.periodMicros(), retention.horizonMicros());
        numbers(out, retention.beganMicros(), retention.endedMicros(), retention.exceededBytes());
        out.writeVarint(table.highestMicros());
        list(out, table.pins(), out::writeVarint);
        list(
                out,
                table.frozen(),
                pin -> {
                    write(out, pin.span());
                    out.writeVarint(pin.ceiling());
                });
        list(out, table.ended(), span -> write(out, span));
        list(out, table.logs(), log -> write(out, log));
        if (version >= 2) {
            list(out, table.damageGaps(), gap -> write(out, gap));
            write(out, table.clocks());
        }
    }

    private TableHistory table(BinaryReader in) {
        return new TableHistory(
                new TableId(in.readVarint()),
                new TableHistory.Retention(
                        in.readVarint(),
                        in.readVarint(),
                        in.readVarint(),
                        in.readVarint(),
                        in.readVarint()),
                in.readVarint(),
                list(in, in::readVarint),
                list(in, () -> new FrozenPin(span(in), in.readVarint())),
                list(in, () -> span(in)),
                list(in, () -> log(in)),
                version >= 2 ? list(in, () -> gap(in)) : List.of(),
                version >= 2 ? clocks(in) : Clocks.NONE);
    }

    private static void write(BinaryWriter out, Clocks clocks) {
        list(
                out,
                clocks.groups(),
                group -> {
                    numbers(
                            out,
                            group.id().value(),
                            group.highest().lsn(),
                            group.highest().micros());
                    numbers(
                            out,
                            group.watermark().lsn(),
                            group.watermark().micros(),
                            group.closedMicros());
                    numbers(out, 0, 0); // A time and a list that only builds of level 10 use.
                    list(
                            out,
                            group.refusals(),
                            each ->
                                    numbers(
                                            out,
                                            each.lsn(),
                                            each.gap().fromMicros(),
                                            each.gap().toMicros()));
                });
        list(
                out,
                clocks.corrections(),
                each -> {
                    write(out, each.range());
                    numbers(out, each.rank(), each.fromMicros(), each.highestMicros());
                    list(out, each.exemptPins(), out::writeVarint);
                });
        list(out, clocks.exemptPins(), out::writeVarint);
    }

    private static Clocks clocks(BinaryReader in) {
        Supplier<Clocks.Correction> correction =
                () ->
                        new Clocks.Correction(
                                range(in),
                                in.readVarint(),
                                in.readVarint(),
                                in.readVarint(),
                                list(in, in::readVarint));
        return new Clocks(
                list(in, () -> clock(in)), list(in, correction), list(in, in::readVarint));
    }

    private static Clocks.Group clock(BinaryReader in) {
        Supplier<Gap> gap = () -> new Gap(in.readVarint(), in.readVarint());
        GroupId group = group(in);
        Clocks.Reading highest = new Clocks.Reading(in.readVarint(), in.readVarint());
        Clocks.Reading watermark = new Clocks.Reading(in.readVarint(), in.readVarint());
        long closedMicros = in.readVarint();
        var _ = in.readVarint();
        var _ = list(in, gap);
        return new Clocks.Group(
                group,
                highest,
                watermark,
                closedMicros,
                list(in, () -> new Clocks.Refusal(in.readVarint(), gap.get())));
    }

    private static void write(BinaryWriter out, ArchivedLog log) {
        out.writeVarint(log.group().value());
        out.writeBoolean(log.span() != null);
        if (log.span() != null) {
            write(out, log.span());
        }
        numbers(out, log.reachedLsn(), log.exactFromLsn(), log.floorMin());
        list(out, log.ahead(), range -> numbers(out, range.firstLsn(), range.lastLsn()));
        list(
                out,
                log.watermarks(),
                watermark -> numbers(out, watermark.lsn(), watermark.closedMicros()));
        list(
                out,
                log.splits(),
                split -> {
                    numbers(out, split.lsn(), split.child().value());
                    write(out, split.childRange());
                });
        list(
                out,
                log.fullCopies(),
                fullCopy -> {
                    write(out, fullCopy.node());
                    out.writeFixed64(fullCopy.copyId());
                    numbers(out, fullCopy.lsn(), fullCopy.pages());
                });
    }

    private static ArchivedLog log(BinaryReader in) {
        return new ArchivedLog(
                group(in),
                in.readBoolean() ? span(in) : null,
                in.readVarint(),
                in.readVarint(),
                in.readVarint(),
                list(in, () -> new ArchivedLog.LsnRange(in.readVarint(), in.readVarint())),
                list(in, () -> new ArchivedLog.Watermark(in.readVarint(), in.readVarint())),
                list(in, () -> new ArchivedLog.Split(in.readVarint(), group(in), range(in))),
                list(in, () -> fullCopy(in)));
    }

    private static ArchivedLog.PartialFullCopy fullCopy(BinaryReader in) {
        return new ArchivedLog.PartialFullCopy(
                node(in), in.readFixed64(), in.readVarint(), in.readVarint32());
    }

    private static void write(BinaryWriter out, Span span) {
        write(out, span.range());
        numbers(out, span.floor(), span.fromMicros(), span.toMicros());
    }

    private static Span span(BinaryReader in) {
        return new Span(range(in), in.readVarint(), in.readVarint(), in.readVarint());
    }

    private static void write(BinaryWriter out, Finding finding) {
        numbers(out, KINDS.indexOf(finding.kind()), finding.foundMicros());
        out.writeBoolean(finding.group().isPresent());
        finding.group().ifPresent(group -> out.writeVarint(group.value()));
        out.writeVarint(finding.lsn());
        out.writeString(finding.detail());
        out.writeBoolean(finding.isOpen());
    }

    private static Finding finding(BinaryReader in) {
        return new Finding(
                coded(in, KINDS, "kind of finding"),
                in.readVarint(),
                in.readBoolean() ? Optional.of(group(in)) : Optional.empty(),
                in.readVarint(),
                in.readString(),
                in.readBoolean());
    }

    private static void write(BinaryWriter out, Sharing sharing) {
        numbers(out, sharing.runMicros(), sharing.gainedMicros());
        list(out, sharing.needs(), need -> write(out, need));
        list(
                out,
                sharing.holds(),
                hold -> {
                    write(out, hold.need());
                    out.writeVarint(hold.untilMicros());
                });
        list(
                out,
                sharing.others(),
                seen ->
                        numbers(
                                out,
                                seen.epoch(),
                                seen.number(),
                                seen.sinceMicros(),
                                ORDERS.indexOf(seen.order())));
        list(
                out,
                sharing.ends(),
                end -> {
                    out.writeVarint(end.latestMicros());
                    list(out, end.compacted(), compacted -> write(out, compacted));
                });
    }

    private static Sharing sharing(BinaryReader in) {
        return new Sharing(
                in.readVarint(),
                in.readVarint(),
                list(in, () -> need(in)),
                list(in, () -> new Sharing.Hold(need(in), in.readVarint())),
                list(
                        in,
                        () ->
                                new Sharing.OtherEpoch(
                                        in.readVarint(),
                                        in.readVarint(),
                                        in.readVarint(),
                                        coded(in, ORDERS, "order of epochs"))),
                list(in, () -> new TermEnd(in.readVarint(), list(in, () -> compacted(in)))));
    }

    private static void write(BinaryWriter out, Sharing.Need need) {
        numbers(out, need.epoch(), need.table().value());
        out.writeBoolean(need.isPin());
        out.writeVarint(need.micros());
    }

    private static Sharing.Need need(BinaryReader in) {
        return new Sharing.Need(
                in.readVarint(), new TableId(in.readVarint()), in.readBoolean(), in.readVarint());
    }

    private static <T> T coded(BinaryReader in, List<T> values, String what) {
        int code = in.readVarint32();
        if (code < 0 || code >= values.size()) {
            throw new MalformedEncodingException("an unknown " + what + ": " + code);
        }
        return values.get(code);
    }

    private static void write(BinaryWriter out, KeyRange range) {
        out.writeBytes(range.from().bytes());
        out.writeBoolean(range.to() != null);
        if (range.to() != null) {
            out.writeBytes(range.to().bytes());
        }
    }

    private static KeyRange range(BinaryReader in) {
        PlacementKey from = new PlacementKey(in.readBytes());
        PlacementKey to = in.readBoolean() ? new PlacementKey(in.readBytes()) : null;
        if (to != null && to.compareTo(from) < 0) {
            throw new MalformedEncodingException("a range that ends before it begins");
        }
        return new KeyRange(from, to);
    }

    private static void write(BinaryWriter out, NodeId node) {
        out.writeFixed64(node.high());
        out.writeFixed64(node.low());
    }

    private static NodeId node(BinaryReader in) {
        return new NodeId(in.readFixed64(), in.readFixed64());
    }

    private static GroupId group(BinaryReader in) {
        return new GroupId(in.readVarint());
    }

    private static void numbers(BinaryWriter out, long... numbers) {
        for (long number : numbers) {
            out.writeVarint(number);
        }
    }

    private static <T> void list(BinaryWriter out, List<T> elements, Consumer<T> write) {
        out.writeVarint(elements.size());
        elements.forEach(write);
    }

    private static <T> List<T> list(BinaryReader in, Supplier<T> read) {
        List<T> elements = new ArrayList<>();
        for (int left = in.readCount(1); left > 0; left--) {
            elements.add(read.get());
        }
        return elements;
    }
}
