package dev.stator.core.partition;

import static dev.stator.core.partition.Requests.get;
import static dev.stator.core.partition.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.core.partition.ScriptedHost.TestCaller;
import dev.stator.core.wire.PartitionResponse.Got;
import dev.stator.core.wire.PartitionResponse.Indeterminate;
import dev.stator.core.wire.PartitionResponse.Written;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What clients are told of the writes that their leader had proposed when it was deposed. */
class UndecidedWritesTest extends PartitionFixture {
    private final TestCaller first = new TestCaller(-1, false, true);
    private final TestCaller second = new TestCaller(-2, false, true);

    @BeforeEach
    void deposeTheLeader() {
        leader.partition.handle(first, put("a", 1));
        leader.partition.handle(second, put("b", 1));
        host.completeReads();
        leader.partition.stopLeading();
    }

    @Test
    void whatTheNextLeaderKeepsIsDoneAndWhatItReplacesIsNot() {
        leader.log.removeLast();
        assertThat(leader.answer(first)).isNull();
        leader.applyAll();
        assertThat(leader.answer(first)).isInstanceOf(Written.class);
        assertThat(leader.answer(second)).isNull();
        leader.lead();
        assertThat(leader.answer(second)).isEqualTo(Refusals.LEADERSHIP_LOST);
        assertThat(((Got) leader.call(get("b", true))).item()).isEqualTo(Optional.empty());
    }

    @Test
    void theNextLeadersFirstEntryDecidesAllWritesAboveIt() {
        leader.log.removeLast();
        leader.log.removeLast();
        leader.lead();
        assertThat(leader.answer(first)).isEqualTo(Refusals.LEADERSHIP_LOST);
        assertThat(leader.answer(second)).isEqualTo(Refusals.LEADERSHIP_LOST);
    }

    @Test
    void theOutcomeIsUnknownAtTheDeadline() {
        assertThat(leader.partition.expireItems(0)).isEqualTo(UndecidedWrites.LOOK_EVERY_NANOS);
        assertThat(leader.answer(first)).isNull();
        host.callersHaveGivenUp = true;
        leader.partition.expireItems(0);
        leader.applyAll();
        assertThat(leader.answer(first)).isEqualTo(new Indeterminate());
        assertThat(leader.answer(second)).isEqualTo(new Indeterminate());
    }

    @Test
    void theOutcomeIsUnknownWhenTheReplicaCloses() {
        leader.partition.close();
        assertThat(leader.answer(first)).isEqualTo(new Indeterminate());
        assertThat(leader.answer(second)).isEqualTo(new Indeterminate());
    }
}
