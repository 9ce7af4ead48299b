package dev.stator.storagenode.indexes;

import static dev.stator.protocol.tables.SampleTables.NODE_A;
import static dev.stator.protocol.tables.SampleTables.NODE_B;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.key.KeyRange;
import dev.stator.model.table.MemberDescriptor;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.messages.IndexMessage.ApplyChanges;
import dev.stator.protocol.messages.IndexMessage.ChangesApplied;
import dev.stator.protocol.messages.IndexMessage.ChangesRefused;
import dev.stator.protocol.messages.IndexMessage.EntriesListed;
import dev.stator.protocol.partitions.FeedPosition;
import dev.stator.protocol.partitions.Members;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Whom a feed sends its message for a partition of an index, and which answers it takes. */
class FeedTargetTest {
    private static final NodeId NODE_D = new NodeId(0xD, 4);
    private static final GroupId GROUP = new GroupId(200);

    private final IndexedTable table = new IndexedTable();
    private final FeedTarget target = new FeedTarget(table.table.leader(), on(NODE_A, NODE_B));

    private static PartitionDescriptor on(NodeId... nodes) {
        List<MemberDescriptor> members =
                Stream.of(nodes)
                        .map(node -> Members.describe(new Member(node, Member.Role.STORAGE)))
                        .toList();
        return new PartitionDescriptor(1, KeyRange.ALL, GROUP.value(), members);
    }

    private void pass(long nanos) {
        table.nowNanos += nanos;
        target.tick();
    }

    private void refuse(long callId, Optional<NodeId> leader) {
        target.onRefused(new ChangesRefused(callId, GROUP, table.table.id, leader));
    }

    @Test
    void aLeaderThatIsNamedIsAskedAtOnceEvenIfItIsNoKnownMember() {
        target.requestPosition();
        refuse(table.lastCall, Optional.of(NODE_D));
        assertThat(table.asked).containsExactly(NODE_A, NODE_D);
    }

    @Test
    void aLeaderThatIsBusyIsNotAskedAgainAtOnce() {
        target.requestPosition();
        refuse(table.lastCall, Optional.of(NODE_A));
        assertThat(table.asked).containsExactly(NODE_A);

        pass(FeedTarget.RETRY_NANOS);
        assertThat(table.asked).containsExactly(NODE_A, NODE_B);
    }

    @Test
    void whatIsInFlightGoesToTheNewMembersOfAPartitionThatHasMoved() {
        target.requestPosition();
        pass(FeedTarget.RESEND_NANOS);
        table.asked.clear();

        target.updateMembers(on(NODE_D));
        refuse(table.lastCall, Optional.empty());
        pass(FeedTarget.RETRY_NANOS);
        pass(FeedTarget.RESEND_NANOS);

        assertThat(table.asked).containsExactly(NODE_D, NODE_D);
    }

    @Test
    void theNextMessageAfterAMoveGoesToAMemberThatThereIs() {
        target.requestPosition();
        pass(FeedTarget.RESEND_NANOS);
        target.cancel();

        target.updateMembers(on(NODE_D));
        target.requestPosition();

        assertThat(table.asked).endsWith(NODE_D);
    }

    /** A cleanup would pass over the entries that it has asked for. */
    @Test
    void answersToEarlierMessagesDoNotCount() {
        target.list(KeyRange.ALL, List.of());
        long early = table.lastCall;
        target.list(KeyRange.ALL, List.of());

        refuse(early, Optional.of(NODE_B));
        var listed = new EntriesListed(early, GROUP, table.table.id, List.of(), false);

        assertThat(target.onListed(listed)).isFalse();
        assertThat(target.busy()).isTrue();
        assertThat(table.asked).containsOnly(NODE_A);
    }

    /** The partition refuses a position that names keys of another one. */
    @Test
    void aRepairFromBeforeASplitGoesOnWithTheOwnKeys() {
        KeyRange lower = KeyRange.segment(0, 2);
        var narrow =
                new FeedTarget(
                        table.table.leader(),
                        new PartitionDescriptor(1, lower, GROUP.value(), on(NODE_A).members()));
        FeedPosition whole = FeedPosition.ofRepair(5, KeyRange.ALL);
        narrow.requestPosition();
        narrow.onApplied(new ChangesApplied(table.lastCall, GROUP, table.table.id, whole));

        narrow.send(whole, List.of());

        var request = (ApplyChanges) table.wire.getLast().message();
        var changes = (Command.IndexChanges) CommandCodec.decode(request.command().unsafeArray());
        assertThat(request.from()).isEqualTo(whole);
        assertThat(changes.position().cleanupRange()).contains(lower);
    }
}
