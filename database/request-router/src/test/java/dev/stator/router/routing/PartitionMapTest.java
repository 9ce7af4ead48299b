package dev.stator.router.routing;

import static dev.stator.protocol.tables.SampleTables.MEMBERS;
import static dev.stator.protocol.tables.SampleTables.NODE_A;
import static dev.stator.protocol.tables.SampleTables.NODE_B;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.messages.MetadataMessage.PartitionRoute;
import dev.stator.protocol.messages.MetadataMessage.PartitionSelector;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PartitionMapTest {
    private static final TableId TABLE = new TableId(1);
    private static final GroupId GROUP = new GroupId(7);

    private final PartitionMap map = new PartitionMap(10);

    private static PartitionRoute ledBy(NodeId leader, long ballotRound) {
        return new PartitionRoute(GROUP, KeyRange.ALL, MEMBERS, Optional.of(leader), ballotRound);
    }

    private Optional<NodeId> leader() {
        return Objects.requireNonNull(map.find(TABLE, new PartitionSelector.At(PlacementKey.FIRST)))
                .leader();
    }

    @Test
    void aReplicasWordOnWhoLeadsIsNewerThanThatOfMemDsUntilThatHearsOfALaterLeader() {
        map.put(TABLE, ledBy(NODE_A, 3));
        map.noteLeader(GROUP, NODE_B);
        map.put(TABLE, ledBy(NODE_A, 3));
        assertThat(leader()).contains(NODE_B);
        map.put(TABLE, ledBy(NODE_A, 2));
        assertThat(leader()).contains(NODE_B);
        map.put(TABLE, ledBy(NODE_A, 4));
        assertThat(leader()).contains(NODE_A);
    }

    @Test
    void whatAReplicaSaysOfASplitOutlastsWhatMemDsStillSays() {
        KeyRange upper = KeyRange.segment(1, 2);
        GroupId child = new GroupId(23);
        map.put(TABLE, ledBy(NODE_A, 3));
        map.noteSplit(TABLE, ledBy(NODE_A, 3), new PartitionResponse.Moved(child, upper));
        map.put(TABLE, ledBy(NODE_B, 4));
        assertThat(leader()).contains(NODE_B);
        assertThat(map.find(TABLE, new PartitionSelector.At(upper.from())))
                .extracting(PartitionRoute::group, PartitionRoute::range)
                .containsExactly(child, upper);
    }
}
