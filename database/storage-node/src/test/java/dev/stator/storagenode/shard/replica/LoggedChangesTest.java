package dev.stator.storagenode.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.replication.GroupId;
import dev.stator.replication.Invariants;
import dev.stator.storagenode.shard.ShardEffects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The replica has applied a record at LSN 5, which its change log has not synced. */
class LoggedChangesTest {
    private final LoggedChanges changes = new LoggedChanges(new ShardEffects(), new GroupId(1));

    @BeforeEach
    void give() {
        changes.appended(5);
    }

    @Test
    void theLogIsNotCutAboveTheRecord() {
        assertThatThrownBy(() -> changes.changeLogLsnAt(5, 6))
                .isInstanceOf(Invariants.Violation.class);
    }

    @Test
    void aRecordThatTheLogStillHasIsNotExpected() {
        assertThat(changes.changeLogLsnAt(4, 6)).isZero();
    }

    @Test
    void aLogReplicaBeginsAboveItAndStillExpectsIt() {
        assertThat(changes.changeLogLsnAt(20, 6)).isEqualTo(5);
    }

    @Test
    void aReplicaWithoutItemsCutsItOffAndStillExpectsIt() {
        changes.itemsLost();
        assertThat(changes.changeLogLsnAt(6, 6)).isEqualTo(5);
    }
}
