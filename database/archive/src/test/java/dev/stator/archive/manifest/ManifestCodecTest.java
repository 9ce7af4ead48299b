package dev.stator.archive.manifest;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.archive.sortedrun.Damage;
import dev.stator.archive.sortedrun.SortedRun;
import dev.stator.archive.sortedrun.SortedRunRange;
import dev.stator.model.Bytes;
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
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The bytes of version 2 never change. Every list has an element, and no two numbers are equal. */
class ManifestCodecTest {
    private static final String VERSION_2 =
            """
            0b000000000000000c0d0e8080e2c4f2a299030100000000000000030000000000000004010000000000
            0000090a0105000000000000000601140115011617181901071a010105636175736501011201131b0107
            35363738393a013b01080000000000000001010800000000000000023c3d3e3f01000040414201080108
            0000000000000001010800000000000000021c1d1e1f2021012223012425012627080000000000000001
            0108000000000000000201000000000000000300000000000000040000000000000028292a0105000000
            000000000643080000000000000001010800000000000000020144450101082b2c2d2e2f300131320133
            34ffffffffffffffff7f01080000000000000001010800000000000000024647480149014a0107100108
            110664657461696c014b4c014d07014e014f0700505103525354005556570158595a02015b0100000000
            0000000300000000000000040100000000000000090a
            """;

    /** A time and a list of a group's clock that only builds of level 10 use. */
    private static final String UNUSED = "30013132";

    private static final KeyRange RANGE =
            new KeyRange(PlacementKey.atHash(1), PlacementKey.atHash(2));
    private static final NodeId NODE = new NodeId(3, 4);
    private static final SortedRun.Id SORTED_RUN = new SortedRun.Id(5, 6);
    private static final TableId TABLE = new TableId(7);
    private static final GroupId GROUP = new GroupId(8);
    private static final List<CompactedUploads> COMPACTED =
            List.of(new CompactedUploads(NODE, List.of(new Uploaded(9, 10))));

    @Test
    void version2HasItsBytes() {
        Manifest manifest =
                new Manifest(
                        new Manifest.Head(2, 11, 12, 13, 14, 1_800_000_000_000_000L),
                        COMPACTED,
                        List.of(sortedRun()),
                        List.of(table()),
                        List.of(new Finding(Kind.COPY, 16, Optional.of(GROUP), 17, "detail", true)),
                        sharing());
        String golden = VERSION_2.replace("\n", "");

        assertThat(HexFormat.of().formatHex(ManifestCodec.encode(manifest)))
                .isEqualTo(golden.replace(UNUSED, "0000"));
        assertThat(ManifestCodec.decode(2, HexFormat.of().parseHex(golden))).isEqualTo(manifest);
    }

    private static Bytes key(int only) {
        return Bytes.wrap(new byte[] {(byte) only});
    }

    private static SortedRun sortedRun() {
        Damage damage = new Damage(true, "cause", List.of(new SortedRunRange(key(18), key(19))));
        return new SortedRun(
                SORTED_RUN,
                key(20),
                List.of(
                        new SortedRun.RunFile(
                                21,
                                key(22),
                                23,
                                24,
                                25,
                                new TreeMap<>(Map.of(TABLE, 26L)),
                                Optional.of(damage))),
                27);
    }

    private static TableHistory table() {
        ArchivedLog archivedLog =
                new ArchivedLog(
                        GROUP,
                        new Span(RANGE, 28, 29, 30),
                        31,
                        32,
                        33,
                        List.of(new ArchivedLog.LsnRange(34, 35)),
                        List.of(new ArchivedLog.Watermark(36, 37)),
                        List.of(new ArchivedLog.Split(38, new GroupId(39), RANGE)),
                        List.of(new ArchivedLog.PartialFullCopy(NODE, 40, 41, 42)));
        Clocks.Group clock =
                new Clocks.Group(
                        GROUP,
                        new Clocks.Reading(43, 44),
                        new Clocks.Reading(45, 46),
                        47,
                        List.of(new Clocks.Refusal(51, new Gap(52, Gap.OPEN))));
        return new TableHistory(
                TABLE,
                new TableHistory.Retention(53, 54, 55, 56, 57),
                58,
                List.of(59L),
                List.of(new FrozenPin(new Span(RANGE, 60, 61, 62), 63)),
                List.of(new Span(KeyRange.ALL, 64, 65, 66)),
                List.of(archivedLog),
                List.of(
                        new DamageGap(
                                SORTED_RUN, 67, RANGE, new TreeSet<>(List.of(68L)), 69, true)),
                new Clocks(
                        List.of(clock),
                        List.of(new Clocks.Correction(RANGE, 70, 71, 72, List.of(73L))),
                        List.of(74L)));
    }

    private static Sharing sharing() {
        return new Sharing(
                75,
                76,
                List.of(new Sharing.Need(77, TABLE, true, 78)),
                List.of(new Sharing.Hold(new Sharing.Need(79, TABLE, false, 80), 81)),
                List.of(
                        new Sharing.OtherEpoch(82, 83, 84, Sharing.Order.EARLIER),
                        new Sharing.OtherEpoch(85, 86, 87, Sharing.Order.UNKNOWN),
                        new Sharing.OtherEpoch(88, 89, 90, Sharing.Order.CONCURRENT)),
                List.of(new TermEnd(91, COMPACTED)));
    }
}
