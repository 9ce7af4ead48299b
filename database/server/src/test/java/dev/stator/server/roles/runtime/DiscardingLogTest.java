package dev.stator.server.roles.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.format.ReplicaRecord;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupRecord;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DiscardingLogTest {
    @Test
    void eachRecordIsConfirmedAtOnceAndToItsShard() {
        List<String> reported = new ArrayList<>();
        RecordLog.Listener listener =
                new RecordLog.Listener() {
                    @Override
                    public void synced(int shard, long records) {
                        reported.add(shard + ": " + records);
                    }

                    @Override
                    public void wantsCheckpoint(GroupId group) {
                        throw new AssertionError("nothing is kept");
                    }
                };
        ReplicaRecord record = new ReplicaRecord.Progress(new GroupRecord.Promised(Ballot.NONE));
        try (DiscardingLog log = new DiscardingLog(2, listener)) {
            log.start();
            log.append(0, new GroupId(2), record);
            log.append(1, new GroupId(3), record);
            log.append(0, new GroupId(4), record);
        }
        assertThat(reported).containsExactly("0: 1", "1: 1", "0: 2");
    }
}
