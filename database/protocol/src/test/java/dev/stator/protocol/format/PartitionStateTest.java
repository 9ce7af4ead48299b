package dev.stator.protocol.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.model.Bytes;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.protocol.scrub.ScrubFinding;
import dev.stator.protocol.scrub.ScrubPass;
import dev.stator.protocol.scrub.ScrubState;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.replication.Ballot;
import dev.stator.replication.NodeId;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PartitionStateTest {
    private static final PartitionState STATE =
            new PartitionState(new Ballot(5, new NodeId(0xA, 0xB)), 0x1234);

    /** What version 1 wrote. If this test fails, stores can no longer be opened. */
    private static final String GOLDEN =
            "01"
                    + "0000000000000005"
                    + "000000000000000a"
                    + "000000000000000b"
                    + "0000000000001234";

    @Test
    void hasTheFormThatItHadInVersion1() {
        assertThat(HexFormat.of().formatHex(STATE.encode())).isEqualTo(GOLDEN);
        assertThat(PartitionState.decode(HexFormat.of().parseHex(GOLDEN))).isEqualTo(STATE);
        assertThat(STATE.encode().length).isLessThanOrEqualTo(StoreBatch.STATE_BYTES_MAX);
    }

    @Test
    void noBytesAreTheStateOfAReplicaThatHasAppliedNothing() {
        assertThat(PartitionState.decode(new byte[0])).isEqualTo(PartitionState.INITIAL);
    }

    @Test
    void aGroupWithRecordsIsWrittenInTheNewerVersion() {
        PartitionState.ChangeRecords records =
                new PartitionState.ChangeRecords(
                        true, 300, 7, 200, PartitionState.ChangeRecords.ALL_IN_ROWS);
        PartitionState state =
                new PartitionState(
                        STATE.appliedBallot(),
                        STATE.maxDeleteMicros(),
                        records,
                        Optional.empty(),
                        SplitHistory.NONE);
        byte[] bytes = state.encode();
        assertThat(HexFormat.of().formatHex(bytes))
                .isEqualTo(
                        "02"
                                + HexFormat.of().formatHex(STATE.encode()).substring(2)
                                + "01" // Rows of its own.
                                + "ac02" // Bytes recorded.
                                + "07" // Truncated up to this LSN,
                                + "c801"); // and these bytes.
        assertThat(PartitionState.decode(bytes)).isEqualTo(state);
        assertThat(state.records().bytes()).isEqualTo(100);
    }

    @Test
    void whereRowsEndIsWrittenLast() {
        PartitionState state =
                new PartitionState(
                        STATE.appliedBallot(),
                        STATE.maxDeleteMicros(),
                        new PartitionState.ChangeRecords(true, 300, 7, 200, 9),
                        Optional.empty(),
                        SplitHistory.NONE);
        assertThat(state.encode()).startsWith(5).endsWith(9);
        assertThat(PartitionState.decode(state.encode())).isEqualTo(state);
    }

    @Test
    void whatIsMalformedIsRefused() {
        byte[] bytes = STATE.encode();
        for (int length = 1; length < bytes.length; length++) {
            byte[] cut = Arrays.copyOf(bytes, length);
            assertThatThrownBy(() -> PartitionState.decode(cut))
                    .isInstanceOf(MalformedEncodingException.class);
        }
        assertThatThrownBy(() -> PartitionState.decode(Arrays.copyOf(bytes, bytes.length + 1)))
                .isInstanceOf(MalformedEncodingException.class);
        bytes[0] = 8;
        assertThatThrownBy(() -> PartitionState.decode(bytes))
                .isInstanceOf(MalformedEncodingException.class)
                .hasMessageContaining("version of a replica's state: 8");
    }

    @Test
    void theStateOfAScrubKeepsItsBytes() {
        NodeId node = new NodeId(1, 2);
        ScrubState begun = ScrubState.NONE.begin(5, true);
        ScrubPass pass =
                begun.running()
                        .orElseThrow()
                        .at(new ScrubPass.Cursor(0, Bytes.wrap(new byte[] {7})), 9)
                        .covering(ScrubPass.Coverage.NONE.withRange(List.of(node), List.of()));
        ScrubState scrub =
                begun.with(pass)
                        .with(
                                new ScrubFinding(
                                        ScrubFinding.Kind.WRONG,
                                        Optional.empty(),
                                        1,
                                        6,
                                        3,
                                        Bytes.EMPTY));
        String bytes =
                "050000"
                        + "01"
                        + "01050100010709"
                        + "01%016x%016x".formatted(1, 2)
                        + "000000"
                        + "01010001060300";
        PartitionState state =
                new PartitionState(
                        Ballot.NONE,
                        0,
                        PartitionState.ChangeRecords.NONE,
                        Optional.empty(),
                        SplitHistory.NONE,
                        scrub,
                        PartitionState.UNBOUNDED);

        assertThat(HexFormat.of().formatHex(CommandCodec.encode(new Command.Scrubbed(scrub))))
                .isEqualTo("010f" + bytes);
        assertThat(HexFormat.of().formatHex(state.encode())).startsWith("06").endsWith(bytes);
        assertThat(PartitionState.decode(state.encode())).isEqualTo(state);
    }

    @Test
    void theBoundOnTimestampsComesLast() {
        PartitionState state =
                new PartitionState(
                        Ballot.NONE,
                        0,
                        PartitionState.ChangeRecords.NONE,
                        Optional.empty(),
                        SplitHistory.NONE,
                        ScrubState.NONE,
                        0x1234);
        byte[] command = CommandCodec.encode(new Command.TimestampsBounded(0x1234));

        assertThat(HexFormat.of().formatHex(command)).isEqualTo("01100000000000001234");
        assertThat(CommandCodec.decode(command)).isEqualTo(new Command.TimestampsBounded(0x1234));
        assertThat(HexFormat.of().formatHex(state.encode()))
                .startsWith("07")
                .endsWith("0000000000001234");
        assertThat(PartitionState.decode(state.encode())).isEqualTo(state);
    }
}
