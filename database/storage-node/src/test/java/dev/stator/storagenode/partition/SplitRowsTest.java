package dev.stator.storagenode.partition;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.key.KeyRange;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.PartitionState;
import dev.stator.protocol.format.SplitHistory;
import dev.stator.protocol.scrub.ScrubState;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SplitRowsTest {
    @Test
    void theChildOfASplitInheritsTheScrubAndTheBoundOfItsParent() {
        ScrubState scrub = ScrubState.NONE.begin(5, false).end(6).begin(7, true);
        PartitionState parent =
                new PartitionState(
                        Ballot.NONE,
                        0,
                        PartitionState.ChangeRecords.NONE,
                        Optional.empty(),
                        SplitHistory.NONE,
                        scrub,
                        1_234);
        Command.SplitOff split =
                new Command.SplitOff(
                        new GroupId(9),
                        KeyRange.segment(1, 2),
                        List.of(new Member(new NodeId(1, 1), Member.Role.STORAGE)),
                        Optional.empty(),
                        new TreeMap<>(),
                        List.of());

        PartitionState child =
                PartitionState.decode(SplitRows.firstBatch(split, 3, parent).state());

        assertThat(child.scrub()).isEqualTo(scrub);
        assertThat(child.timestampBoundMicros()).isEqualTo(1_234);
    }
}
