package dev.stator.storagenode.shard.hosting;

import dev.stator.protocol.items.PartitionRequest.FindKeptChanges;
import dev.stator.protocol.items.PartitionRequest.ReadChanges;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.messages.Message.PartitionCall;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import dev.stator.storagenode.partition.StreamPageBuilder;
import dev.stator.storagenode.shard.port.ShardPort;
import dev.stator.storagenode.shard.replica.ChangeCollector;
import dev.stator.storagenode.shard.replica.HostedReplica;
import java.util.Optional;
import java.util.function.Consumer;

/** Answers calls for groups that have no usable replica on this node. */
public final class AbsentReplicas {
    private final ShardPort port;

    AbsentReplicas(ShardPort port) {
        this.port = port;
    }

    /**
     * Takes over the stream reads of a replica that is about to be dropped. The change log gets the
     * replica's last LSN, since it answers for nothing beyond its last entry.
     *
     * @return whether the change log was given anything that may not be durable yet
     */
    boolean takeOver(HostedReplica replica) {
        Optional<LogEntry> end = replica.partition().committed().endOfChanges();
        end.ifPresent(entry -> port.appendToChangeLog(replica.id(), entry));
        return replica.storage().changes().hasAppended() || end.isPresent();
    }

    /**
     * Answers a call. The change log outlasts a replica, so a stream stays readable after its table
     * is deleted or its partition has moved.
     */
    public void handle(PartitionCall call, Consumer<PartitionResponse> answer) {
        switch (call.request()) {
            case ReadChanges read when read.ofAnyNode() -> read(call.group(), read, answer);
            case FindKeptChanges _ ->
                    answer.accept(new PartitionResponse.KeptChanges(port.changeLogExpiryMillis()));
            default -> answer.accept(new PartitionResponse.NotHere());
        }
    }

    private void read(GroupId group, ReadChanges read, Consumer<PartitionResponse> answer) {
        StreamPageBuilder page = new StreamPageBuilder(read);
        // Only an entry above the requested end shows that nothing is missing up to that end.
        long toLsn = read.afterLsn() < read.untilLsn() ? Long.MAX_VALUE : read.untilLsn();
        port.readChangeLog(
                group,
                read.afterLsn(),
                toLsn,
                new ChangeCollector(page),
                complete -> answer.accept(page.page(0, missing(read, complete))));
    }

    /**
     * Returns the LSN below which entries may be missing, or zero. If the change log does not know
     * the group, the page does not advance, and so confirms nothing.
     */
    private static long missing(ReadChanges read, long completeLsn) {
        boolean lacks = completeLsn != ShardPort.NOT_IN_CHANGE_LOG && completeLsn > read.afterLsn();
        return lacks ? completeLsn : 0;
    }
}
