package dev.stator.storagenode.partition;

import static dev.stator.storagenode.partition.Requests.delete;
import static dev.stator.storagenode.partition.Requests.get;
import static dev.stator.storagenode.partition.Requests.item;
import static dev.stator.storagenode.partition.Requests.key;
import static dev.stator.storagenode.partition.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.Item;
import dev.stator.protocol.items.PartitionRequest.Change;
import dev.stator.protocol.items.PartitionRequest.Write;
import dev.stator.protocol.items.PartitionResponse.ConditionFailed;
import dev.stator.protocol.items.PartitionResponse.Got;
import dev.stator.protocol.items.PartitionResponse.Written;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests the write of a restore's loader, and that it changes nothing when it arrives after the
 * table has opened.
 */
class LoadTest extends PartitionFixture {
    private static Write load(String pk, long v) {
        return new Write(
                key(pk), new Change.Load(item(pk, v)), Optional.empty(), false, false, false);
    }

    private Optional<Item> stored(String pk) {
        return ((Got) leader.call(get(pk, true))).item();
    }

    @Test
    void aLoadAddsItsItemOnce() {
        assertThat(leader.call(load("a", 1))).isInstanceOf(Written.class);
        int entries = leader.log.size();

        assertThat(leader.call(load("a", 1))).isInstanceOf(ConditionFailed.class);
        assertThat(stored("a")).contains(item("a", 1));
        assertThat(leader.log).hasSize(entries);
    }

    @Test
    void aLateLoadDoesNotOverwriteAClient() {
        leader.call(load("a", 1));
        leader.call(put("a", 2));

        assertThat(leader.call(load("a", 1))).isInstanceOf(ConditionFailed.class);
        assertThat(stored("a")).contains(item("a", 2));
    }

    @Test
    void aLateLoadDoesNotReviveADeletedItemAlsoAfterARestart() {
        leader.call(load("a", 1));
        leader.call(delete("a"));
        assertThat(leader.call(load("a", 1))).isEqualTo(WriteOutcome.LATE_LOAD);

        leader.partition = leader.over(new ItemCache(0));
        leader.lead();

        assertThat(leader.call(load("a", 1))).isEqualTo(WriteOutcome.LATE_LOAD);
        assertThat(stored("a")).isEmpty();
    }

    @Test
    void aDeleteThatIsOnlyProposedFencesTheLoadBehindIt() {
        leader.call(load("a", 1));
        leader.send(delete("a"));
        host.completeReads();

        assertThat(leader.call(load("a", 1))).isEqualTo(WriteOutcome.LATE_LOAD);
        assertThat(stored("a")).isEmpty();
    }
}
