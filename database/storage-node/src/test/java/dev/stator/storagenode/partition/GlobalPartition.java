package dev.stator.storagenode.partition;

import static dev.stator.storagenode.partition.Requests.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeySchema;
import dev.stator.model.table.ScalarType;
import dev.stator.model.table.StreamViewType;
import dev.stator.model.table.TableDefinition;
import dev.stator.model.table.TableSchema;
import dev.stator.model.table.TableSettings;
import dev.stator.protocol.items.ItemChange;
import dev.stator.protocol.items.PartitionRequest.Change;
import dev.stator.protocol.items.PartitionRequest.Finish;
import dev.stator.protocol.items.PartitionRequest.PageBounds;
import dev.stator.protocol.items.PartitionRequest.Prepare;
import dev.stator.protocol.items.PartitionRequest.ReadChanges;
import dev.stator.protocol.items.PartitionRequest.ReadItems;
import dev.stator.protocol.items.PartitionRequest.Write;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.PartitionResponse.ChangesRead;
import dev.stator.protocol.items.PartitionResponse.ItemsRead;
import dev.stator.protocol.items.PartitionResponse.Written;
import dev.stator.protocol.items.TransactionId;
import dev.stator.protocol.items.TransactionIntent;
import dev.stator.protocol.items.Version;
import dev.stator.protocol.items.VersionedItem;
import dev.stator.protocol.streams.StreamBounds;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The partition of a global table in one region. Its items expire by the attribute "v". */
final class GlobalPartition {
    static final String PEER = "peer";
    static final long START_MILLIS = 2_000_000_000_000L;

    final String region;
    final LeaderFixture leader;
    final ScriptedHost host;
    private final TableSchema schema;
    boolean expires = true;
    private long definitions;
    private long transactions;
    private long nowNanos;

    GlobalPartition(String region) {
        this(
                region,
                new LeaderFixture(),
                TableSchema.of(KeySchema.of(new KeyAttribute("pk", ScalarType.S))));
    }

    GlobalPartition(String region, LeaderFixture leader, TableSchema schema) {
        this.region = region;
        this.leader = leader;
        this.schema = schema;
        host = leader.host;
        host.entries = lsn -> leader.log.get((int) lsn - 1);
        host.wallClockMillis = START_MILLIS;
        round(0);
    }

    void round(long round) {
        define(new GlobalTable.Definition(region, round, List.of(PEER)));
    }

    void define(GlobalTable.@Nullable Definition global) {
        var stream = new TableSettings.Stream(true, StreamViewType.NEW_AND_OLD_IMAGES, "label");
        var timeToLive = new TableSettings.TimeToLive(expires, "v", 1);
        leader.partition
                .metadata()
                .defineTable(
                        ++definitions,
                        new TableDefinition(schema, stream, timeToLive, global),
                        () -> {});
        leader.applyAll();
    }

    long nowMicros() {
        return host.wallClockMillis * 1_000;
    }

    static Write replicated(VersionedItem write, String from, long round, boolean replacesEqual) {
        return new Write(
                write.key(),
                new Change.Replicated(write, from, round, replacesEqual),
                Optional.empty(),
                false,
                false,
                false);
    }

    /** Returns whether the write has changed anything. */
    boolean take(VersionedItem write) {
        return isWritten(replicated(write, PEER, Integer.MAX_VALUE, false));
    }

    boolean purge(String pk, Version version) {
        return isWritten(Requests.write(pk, new Change.Purge(version), Optional.empty()));
    }

    boolean isWritten(Write write) {
        PartitionResponse answer = leader.call(write);
        assertThat(answer).isInstanceOfAny(Written.class, PartitionResponse.ConditionFailed.class);
        return answer instanceof Written;
    }

    /** Prepares a change, or a check, and returns its commit. */
    Finish prepare(String pk, @Nullable Change change) {
        host.wallClockMillis++;
        var intent = new TransactionIntent(new TransactionId(1, ++transactions), "id", nowMicros());
        assertThat(
                        leader.call(
                                new Prepare(
                                        key(pk),
                                        intent,
                                        Optional.ofNullable(change),
                                        Optional.empty(),
                                        false,
                                        false)))
                .isInstanceOf(Written.class);
        return new Finish(key(pk), intent.id(), true);
    }

    void transact(String pk, @Nullable Change change) {
        leader.call(prepare(pk, change));
    }

    /** Lets some seconds pass, in which expired items are deleted. */
    void expire() {
        for (int i = 0; i < 6; i++) {
            nowNanos += TimeUnit.SECONDS.toNanos(1);
            host.wallClockMillis += 1_000;
            leader.partition.expireItems(nowNanos);
            host.completeScans();
            host.completeReads();
            leader.applyAll();
        }
    }

    void expireAfter(long seconds) {
        nowNanos += TimeUnit.SECONDS.toNanos(seconds);
        host.wallClockMillis += TimeUnit.SECONDS.toMillis(seconds);
        expire();
    }

    List<VersionedItem> all() {
        List<VersionedItem> all = new ArrayList<>();
        KeyRange range = leader.partition.descriptor().range();
        Optional<PlacementKey> next = Optional.of(range.from());
        while (next.isPresent()) {
            ItemsRead page =
                    (ItemsRead) leader.call(new ReadItems(new KeyRange(next.get(), range.to())));
            all.addAll(page.items());
            next = page.next();
        }
        return all;
    }

    VersionedItem of(String pk) {
        return all().stream().filter(each -> each.key().equals(key(pk))).findFirst().orElseThrow();
    }

    ChangesRead page(long afterLsn, boolean ofWrites) {
        return (ChangesRead)
                leader.call(
                        new ReadChanges(
                                afterLsn,
                                StreamBounds.OPEN,
                                new PageBounds(1_000, 1 << 20),
                                false,
                                0,
                                false,
                                ofWrites));
    }

    private List<ItemChange> changes(boolean ofWrites) {
        List<ItemChange> all = new ArrayList<>();
        for (long lsn = 1; lsn < leader.log.size(); ) {
            ChangesRead page = page(lsn, ofWrites);
            all.addAll(page.changes());
            lsn = page.readToLsn();
        }
        return all;
    }

    /** Returns what the readers of the stream get. */
    List<ItemChange> records() {
        return changes(false);
    }

    /** Returns what other regions get. */
    List<VersionedItem> writes() {
        return changes(true).stream().map(change -> change.write().orElseThrow()).toList();
    }
}
