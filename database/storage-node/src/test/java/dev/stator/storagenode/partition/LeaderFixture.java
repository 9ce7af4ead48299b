package dev.stator.storagenode.partition;

import dev.stator.model.key.KeyRange;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.partitions.ReplicaDescriptor;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.LogEntry;
import dev.stator.replication.NodeId;
import dev.stator.storagenode.partition.ScriptedHost.TestCaller;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** A partition that leads, on a log that commits and applies when it is asked to. */
final class LeaderFixture {
    static final NodeId SELF = new NodeId(0, 1);
    static final long TABLE_ID = 7;

    final ScriptedHost host = new ScriptedHost();
    final List<LogEntry> log = new ArrayList<>();
    private final ReplicaDescriptor descriptor;
    Partition partition;
    private Ballot ballot = new Ballot(1, SELF);
    private int callers;

    LeaderFixture() {
        this(KeyRange.ALL);
    }

    LeaderFixture(KeyRange range) {
        this(descriptor(range));
    }

    LeaderFixture(ReplicaDescriptor descriptor) {
        this.descriptor = descriptor;
        partition = new Partition(descriptor, host, new ItemCache(0));
        host.log = this::propose;
        lead();
    }

    /** The child of a split, in the store that its parent has. */
    LeaderFixture(ReplicaDescriptor child, LeaderFixture parent, StoreBatch first) {
        descriptor = child;
        log.addAll(parent.log);
        host.store.putAll(parent.host.store);
        host.storedLsn = first.appliedLsn() - 1;
        host.store(first);
        partition = over(new ItemCache(0));
        host.log = this::propose;
        lead();
    }

    /** The replica after a restart of its node. */
    Partition over(ItemCache cache) {
        return new Partition(descriptor, host, cache, host.storedLsn, host.state);
    }

    static ReplicaDescriptor descriptor(KeyRange range) {
        return new ReplicaDescriptor(new GroupId(3), TABLE_ID, range, List.of());
    }

    private OptionalLong propose(byte[] command) {
        return OptionalLong.of(append(LogEntry.Kind.COMMAND, command).lsn());
    }

    LogEntry append(LogEntry.Kind kind, byte[] payload) {
        LogEntry entry = new LogEntry(log.size() + 1, ballot, kind, payload);
        log.add(entry);
        return entry;
    }

    /** Begins to lead in a new ballot, up to where it serves. */
    void lead() {
        ballot = ballot.next(SELF);
        LogEntry start = append(LogEntry.Kind.BALLOT_START, new byte[0]);
        partition.startLeading(start.lsn());
        host.serves = true;
        applyAll();
    }

    /** Asks, and lets nothing happen. */
    TestCaller send(PartitionRequest<?> request) {
        TestCaller caller = new TestCaller(callers++);
        partition.handle(caller, request);
        return caller;
    }

    /** Submits the writes of a batch, and lets nothing happen. */
    List<TestCaller> sendBatch(PartitionRequest.Write... writes) {
        List<TestCaller> all = new ArrayList<>();
        for (PartitionRequest.Write write : writes) {
            all.add(new TestCaller(callers++, true));
            partition.handle(all.getLast(), write);
        }
        return all;
    }

    /** Ends the shard's turn. */
    void flush() {
        if (host.wantsFlush) {
            host.wantsFlush = false;
            partition.flush();
        }
    }

    /** Asks, and lets everything happen. */
    PartitionResponse call(PartitionRequest<?> request) {
        TestCaller caller = send(request);
        host.completeReads();
        host.completeScans();
        host.completeReads(); // Of items that a scan has found.
        applyAll();
        PartitionResponse response = answer(caller);
        if (response == null) {
            throw new AssertionError("no answer to " + request);
        }
        return response;
    }

    @Nullable PartitionResponse answer(TestCaller caller) {
        return host.answers.get(caller);
    }

    void applyAll() {
        while (host.storedLsn < log.size()) {
            applyNext();
        }
    }

    void applyNext() {
        host.store(partition.apply(log.get((int) host.storedLsn)));
        partition.applied(host.storedLsn);
    }
}
