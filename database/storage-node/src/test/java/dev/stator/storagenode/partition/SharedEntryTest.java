package dev.stator.storagenode.partition;

import static dev.stator.storagenode.partition.Requests.delete;
import static dev.stator.storagenode.partition.Requests.get;
import static dev.stator.storagenode.partition.Requests.item;
import static dev.stator.storagenode.partition.Requests.itemWithText;
import static dev.stator.storagenode.partition.Requests.put;
import static dev.stator.storagenode.partition.Requests.putIf;
import static dev.stator.storagenode.partition.Requests.vIs;
import static dev.stator.storagenode.partition.Requests.write;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.table.StreamViewType;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.PartitionResponse.Got;
import dev.stator.protocol.items.PartitionResponse.Written;
import dev.stator.storagenode.partition.ScriptedHost.TestCaller;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SharedEntryTest {
    private final TrackedTable table = new TrackedTable();
    private final LeaderFixture leader = table.leader;
    private final ScriptedHost host = leader.host;

    private void evaluate() {
        leader.flush();
        host.completeReads();
        leader.flush();
    }

    private List<Integer> changesOfUnappliedEntries() {
        return leader.log.stream()
                .skip(host.storedLsn)
                .map(entry ->
                        ((Command.Changes) CommandCodec.decode(entry.payload())).changes().size())
                .toList();
    }

    private List<PartitionResponse> answers(List<TestCaller> callers) {
        return callers.stream().filter(host.answers::containsKey).map(host.answers::get).toList();
    }

    @Test
    void aBatchIsOneEntryAndIsAnsweredWhenThatIsCommitted() {
        leader.call(put("c", 1));
        List<TestCaller> callers = leader.sendBatch(put("a", 1), put("b", 2), delete("c"));
        evaluate();

        assertThat(changesOfUnappliedEntries()).containsExactly(3);
        assertThat(answers(callers)).isEmpty();
        assertThat(leader.partition.closeTimestamp(Long.MAX_VALUE))
                .hasValue(host.wallClockMillis * 1_000 - 1);
        leader.applyAll();
        assertThat(answers(callers)).hasSize(3).hasOnlyElementsOfType(Written.class);
        assertThat(((Got) leader.call(get("b", true))).item()).contains(item("b", 2));
        assertThat(((Got) leader.call(get("c", true))).item()).isEmpty();
    }

    @Test
    void aWriteThatWaitsBehindOneOfABatchIsEvaluatedOnIt() {
        leader.sendBatch(put("a", 1), put("b", 1), put("c", 1));
        TestCaller before = leader.send(putIf("a", 2, vIs(1)));
        evaluate();
        TestCaller after = leader.send(putIf("b", 2, vIs(1)));

        assertThat(changesOfUnappliedEntries()).containsExactly(1, 1, 2, 1);
        leader.applyAll();
        assertThat(answers(List.of(before, after))).hasSize(2).hasOnlyElementsOfType(Written.class);
    }

    @Test
    void anEntryIsBoundedInBytes() {
        leader.sendBatch(
                Stream.of("a", "b", "c")
                        .map(pk ->
                                write(
                                        pk,
                                        new PartitionRequest.Change.Put(
                                                itemWithText(pk, SharedEntry.BYTES_MAX / 3)),
                                        Optional.empty()))
                        .toArray(PartitionRequest.Write[]::new));
        evaluate();

        assertThat(changesOfUnappliedEntries()).containsExactly(2, 1);
    }

    @Test
    void anEntryThatTheLogRefusesLeavesNoTrace() {
        var log = host.log;
        host.log = _ -> OptionalLong.empty();
        List<TestCaller> callers = leader.sendBatch(put("a", 1), put("b", 1));
        evaluate();
        host.log = log;

        assertThat(answers(callers)).containsExactly(Refusals.NOT_PROPOSED, Refusals.NOT_PROPOSED);
        assertThat(leader.call(putIf("a", 2, vIs(1))))
                .isInstanceOf(PartitionResponse.ConditionFailed.class);
    }

    @Test
    void aLostLeadershipAnswersEachWriteOnce() {
        List<TestCaller> proposed = leader.sendBatch(put("a", 1), put("b", 1));
        evaluate();
        List<TestCaller> read = leader.sendBatch(put("c", 1));
        leader.flush();
        List<TestCaller> gathered = leader.sendBatch(put("d", 1));
        leader.partition.stopLeading();
        evaluate();

        assertThat(answers(proposed))
                .hasSize(2)
                .containsOnly(new PartitionResponse.Indeterminate());
        assertThat(answers(read)).containsExactly(Refusals.LEADERSHIP_LOST);
        assertThat(answers(gathered)).containsExactly(Refusals.LEADERSHIP_LOST);
    }

    @Test
    void aStreamThatBeginsBeforeTheFlushHasARecordOfEachWrite() {
        leader.sendBatch(put("a", 1), put("b", 1));
        leader.flush();
        host.completeReads();
        table.stream(StreamViewType.KEYS_ONLY);
        leader.flush();
        leader.applyAll();

        assertThat(table.changes()).hasSize(2);
    }
}
