package dev.stator.storagenode.partition;

import static dev.stator.storagenode.partition.Requests.get;
import static dev.stator.storagenode.partition.Requests.item;
import static dev.stator.storagenode.partition.Requests.key;
import static dev.stator.storagenode.partition.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.Bytes;
import dev.stator.model.Item;
import dev.stator.model.ItemSize;
import dev.stator.model.key.KeyRange;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionRequest.Finish;
import dev.stator.protocol.items.PartitionRequest.Prepare;
import dev.stator.protocol.items.PartitionRequest.ReadVersion;
import dev.stator.protocol.items.PartitionResponse.Conflict;
import dev.stator.protocol.items.PartitionResponse.Got;
import dev.stator.protocol.items.PartitionResponse.Moved;
import dev.stator.protocol.items.PartitionResponse.TimestampRejected;
import dev.stator.protocol.items.PartitionResponse.Written;
import dev.stator.protocol.items.TransactionId;
import dev.stator.protocol.items.TransactionIntent;
import dev.stator.protocol.messages.IndexMessage.ApplyChanges;
import dev.stator.protocol.messages.SplitMessage.SplitDecided;
import dev.stator.protocol.messages.SplitMessage.SplitPartition;
import dev.stator.protocol.partitions.FeedPosition;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.storagenode.partition.ScriptedHost.TestCaller;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a leader does with requests during a split, and what parent and child know after it. */
class SplitProposerTest {
    private static final GroupId CHILD = new GroupId(23);
    private static final GroupId SOURCE = new GroupId(70);
    private static final FeedPosition AT_10 = FeedPosition.START.withLsn(10);
    private static final TransactionId TRANSACTION = new TransactionId(1, 1);

    /** The end of the millisecond in which everything here happens. */
    private static final long MICROS = 1_000_999;

    /** Of an item that stays with the parent, and of the first one of the child. */
    private static final String LOWER = key("a").compareTo(key("b")) < 0 ? "a" : "b";

    private static final String UPPER = LOWER.equals("a") ? "b" : "a";
    private static final KeyRange SPLIT_OFF = new KeyRange(key(UPPER), KeyRange.ALL.to());
    private static final Moved MOVED = new Moved(CHILD, SPLIT_OFF);
    private static final List<Member> MEMBERS =
            List.of(new Member(LeaderFixture.SELF, Member.Role.STORAGE));

    private final LeaderFixture parent = new LeaderFixture();
    private Optional<String> inFlight = Optional.empty();

    private Optional<SplitDecided> advance(long nowNanos) {
        GroupId group = parent.partition.descriptor().group();
        var order =
                new SplitPartition(group, CHILD, key(UPPER), LeaderFixture.SELF, Optional.empty());
        return parent.partition
                .splitProposer()
                .advance(order, new SplittingGroup(parent.log, MEMBERS, inFlight), nowNanos);
    }

    /** Applies the split that is proposed; returns the child, which leads. */
    private LeaderFixture applySplit() {
        StoreBatch batch = parent.partition.apply(parent.log.getLast());
        parent.host.store(batch);
        parent.partition.applied(batch.appliedLsn());
        assertThat(advance(0).map(SplitDecided::lsn)).contains(batch.appliedLsn());
        var child = new ReplicaDescriptor(CHILD, LeaderFixture.TABLE_ID, SPLIT_OFF, List.of());
        return new LeaderFixture(child, parent, batch.child().orElseThrow());
    }

    private LeaderFixture split() {
        advance(0);
        return applySplit();
    }

    private static Prepare preparePut(String pk, long micros) {
        return new Prepare(
                key(pk),
                new TransactionIntent(TRANSACTION, "id/1", micros),
                Optional.of(new PartitionRequest.Change.Put(item(pk, 2))),
                Optional.empty(),
                false,
                false);
    }

    /** Sends an index a feed request, and returns the position that the index reports. */
    private static Optional<FeedPosition> feed(LeaderFixture index, FeedPosition from, String pk) {
        Item entry = item(pk, 1);
        var change = new Command.Change.Put(key(pk), StoredItem.of(entry, 1, ItemSize.of(entry)));
        var request =
                new Command.IndexChanges(SOURCE, from.withLsn(from.lsn() + 10), List.of(change));
        return give(index, from, request);
    }

    private static Optional<FeedPosition> give(
            LeaderFixture index, FeedPosition from, Command.IndexChanges request) {
        GroupId group = index.partition.descriptor().group();
        List<Optional<FeedPosition>> answers = new ArrayList<>();
        index.partition.applyChanges(
                new ApplyChanges(1, group, SOURCE, from, Bytes.wrap(CommandCodec.encode(request))),
                answers::add);
        index.applyAll();
        return answers.getFirst();
    }

    /** The child may take writes before the parent learns of the commit. */
    @Test
    void noTimestampIsClosedWhileASplitIsProposed() {
        advance(0);
        assertThat(parent.partition.closeTimestamp(7)).isEmpty();
        applySplit();
        assertThat(parent.partition.closeTimestamp(7)).hasValue(7);
    }

    /** The child may have a leader, and newer items, before the parent learns of the commit. */
    @Test
    void nothingIsReadOrWrittenFromTheProposalOn() {
        parent.call(put(UPPER, 1));
        advance(0);
        List<TestCaller> callers =
                List.of(
                        parent.send(get(UPPER, true)),
                        parent.send(new ReadVersion(key(UPPER), Optional.empty())),
                        parent.send(Requests.all()),
                        parent.send(put(UPPER, 2)));
        parent.host.completeReads();
        parent.host.completeScans();
        assertThat(callers).allMatch(caller -> parent.answer(caller) == null);

        applySplit();

        assertThat(callers).allMatch(caller -> MOVED.equals(parent.answer(caller)));
    }

    /** The child changes or deletes these rows of the store. */
    @Test
    void aReadOfTheChildsKeysThatOutlastsTheSplitIsRefused() {
        List<TestCaller> callers =
                List.of(
                        parent.send(get(UPPER, true)),
                        parent.send(new ReadVersion(key(UPPER), Optional.empty())),
                        parent.send(Requests.all()));
        TestCaller ofParent = parent.send(get(LOWER, true));

        split();
        parent.host.completeReads();
        parent.host.completeScans();

        assertThat(callers)
                .allMatch(caller -> Refusals.SPLIT_WHILE_READ.equals(parent.answer(caller)));
        assertThat(parent.answer(ofParent)).isInstanceOf(Got.class);
    }

    @Test
    void aWriteThatWaitsForItsItemGoesBeforeTheSplit() {
        TestCaller writer = parent.send(put(UPPER, 1));
        advance(0);
        assertThat(parent.log).hasSize(1);
        parent.host.completeReads();
        parent.applyAll();
        assertThat(parent.answer(writer)).isInstanceOf(Written.class);

        assertThat(((Got) split().call(get(UPPER, true))).item()).contains(item(UPPER, 1));
    }

    @Test
    void writesGoOnWhereWhatIsInFlightDoesNotEnd() {
        inFlight = Optional.of("a member lags");
        advance(0);
        TestCaller writer = parent.send(put(UPPER, 1));
        assertThat(parent.host.reads).isEmpty();
        assertThat(parent.call(get(UPPER, true))).isInstanceOf(Got.class);

        advance(SplitProposer.DRAIN_NANOS_MAX);
        parent.host.completeReads();
        parent.applyAll();

        assertThat(parent.answer(writer)).isInstanceOf(Written.class);
        assertThat(advance(SplitProposer.DRAIN_NANOS_MAX).map(SplitDecided::lsn)).contains(0L);
    }

    @Test
    void aSplitEndsWithTheLeadership() {
        inFlight = Optional.of("a member lags");
        advance(0);
        TestCaller writer = parent.send(put(UPPER, 1));

        parent.partition.stopLeading();
        parent.lead();

        assertThat(parent.answer(writer)).isEqualTo(Refusals.LEADERSHIP_LOST);
        assertThat(parent.call(put(UPPER, 1))).isInstanceOf(Written.class);
        assertThat(feed(parent, FeedPosition.START, UPPER)).contains(AT_10);
    }

    @Test
    void theChildEndsWhatTransactionsHavePreparedOfItsKeys() {
        parent.call(preparePut(LOWER, MICROS));
        parent.call(preparePut(UPPER, MICROS));

        LeaderFixture child = split();
        child.host.completeScans();

        assertThat(parent.call(put(LOWER, 1))).isInstanceOf(Conflict.class);
        assertThat(child.call(put(UPPER, 1))).isInstanceOf(Conflict.class);
        child.call(new Finish(key(UPPER), TRANSACTION, true));
        assertThat(((Got) child.call(get(UPPER, true))).item()).contains(item(UPPER, 2));
    }

    @Test
    void theChildPreparesNothingThatIsOlderThanADeleteOfItsParent() {
        parent.call(put(UPPER, 1));
        parent.call(Requests.delete(UPPER));

        assertThat(split().call(preparePut(UPPER, MICROS - 1_000)))
                .isInstanceOf(TimestampRejected.class);
    }

    @Test
    void bothPartsOfAnIndexGoOnFromItsPositionWithTheirOwnKeys() {
        feed(parent, FeedPosition.START, UPPER);
        advance(0);
        assertThat(parent.partition.committed().splits().last()).isEmpty();

        LeaderFixture child = applySplit();
        child.host.completeScans();

        assertThat(feed(parent, AT_10, UPPER)).isEmpty();
        assertThat(feed(parent, AT_10, LOWER)).contains(AT_10.withLsn(20));
        assertThat(feed(child, AT_10, UPPER)).contains(AT_10.withLsn(20));
    }

    /** The child would never hear that it lacks changes. */
    @Test
    void anIndexBeginsNoRepairForTheRangeThatItHadBeforeItsSplit() {
        KeyRange before = parent.partition.descriptor().range();
        split();
        FeedPosition outdated = FeedPosition.ofRepair(10, before);
        FeedPosition right = FeedPosition.ofRepair(10, parent.partition.descriptor().range());

        assertThat(
                        give(
                                parent,
                                FeedPosition.START,
                                new Command.IndexChanges(SOURCE, outdated, List.of())))
                .isEmpty();
        assertThat(
                        give(
                                parent,
                                FeedPosition.START,
                                new Command.IndexChanges(SOURCE, right, List.of())))
                .contains(right);
    }

    /** It would stand above the split in the parent's log, with keys of the child. */
    @Test
    void anIndexTakesNoRequestWhileItsSplitIsProposed() {
        advance(0);

        assertThat(feed(parent, FeedPosition.START, UPPER)).isEmpty();
    }

    /** Nodes of the level before do not read the state of such a child. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theChildKeepsItsRecordsInTheLogOnlyWhereItsParentDoes(boolean inLog) {
        if (inLog) {
            parent.partition.metadata().changeRecords(new Command.RecordsInLog());
            parent.applyAll();
        }
        assertThat(split().partition.committed().records().areInLog()).isEqualTo(inLog);
    }
}
