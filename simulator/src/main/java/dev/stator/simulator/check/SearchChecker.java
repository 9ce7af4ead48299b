package dev.stator.simulator.check;

import dev.stator.api.shapes.SearchVectorsResponse;
import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.format.StoredItem;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.store.StoreBatch;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.simulator.cluster.ShardMonitor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Checks each vector search against the committed logs of its index. A search may lag as far as the
 * replicas that it has asked, and no further. It examines every entry that has not changed since
 * then, and returns none that was replaced before. {@link FeedChecker} ties these logs to the
 * table.
 *
 * <p>Time is the number of log entries that all groups have committed.
 */
public final class SearchChecker {
    private final Violations violations;

    /** The versions of each index's entries, by the index's id. */
    private final Map<Long, List<EntryVersion>> versions = new HashMap<>();

    private final Map<ByteBuffer, EntryVersion> latest = new HashMap<>();

    /** By group and LSN, when items or entries changed, or the group was split. */
    private final Map<Long, NavigableMap<Long, Long>> changeTimes = new HashMap<>();

    /** For each search in flight, the time up to which the asked replicas had all changes. */
    private final Map<Long, Long> completeTimes = new HashMap<>();

    private boolean isOn;
    private long now;
    private long begun;
    private long checked;

    private static final class EntryVersion {
        private final Item entry;
        private final long since;
        private long until = Long.MAX_VALUE;

        EntryVersion(Item entry, long since) {
            this.entry = entry;
            this.since = since;
        }
    }

    SearchChecker(Violations violations) {
        this.violations = violations;
    }

    /** Must be called before the first vector is written. */
    public void turnOn() {
        isOn = true;
    }

    void committed(StoreBatch batch) {
        now++;
        if (isOn) {
            batch.writes().stream()
                    .filter(write -> StoreKey.isItem(write.key()))
                    .forEach(write -> committed(batch, write));
            if (batch.child()
                    .isPresent()) { // A replica that lacks a split lacks the child's writes too.
                changeTimesOf(batch.groupId()).put(batch.appliedLsn(), now);
            }
        }
    }

    private void committed(StoreBatch batch, StoreWrite write) {
        ByteBuffer key = ByteBuffer.wrap(write.key());
        EntryVersion replaced = latest.remove(key);
        if (replaced != null) {
            replaced.until = now;
        }
        Item entry =
                write instanceof StoreWrite.Put put
                        ? StoredItem.parse(put.value()).item()
                        : Item.EMPTY;
        if (entry.get(ReferenceSearch.VECTOR) instanceof AttributeValue.B) {
            EntryVersion version = new EntryVersion(entry, now);
            latest.put(key, version);
            versions.computeIfAbsent(key.getLong(0), _ -> new ArrayList<>()).add(version);
        }
        changeTimesOf(batch.groupId()).put(batch.appliedLsn(), now);
    }

    private NavigableMap<Long, Long> changeTimesOf(long group) {
        return changeTimes.computeIfAbsent(group, _ -> new TreeMap<>());
    }

    ShardMonitor monitor() {
        Map<Long, Long> appliedLsns = new HashMap<>();
        return new ShardMonitor() {
            @Override
            public void applying(StoreBatch batch) {
                appliedLsns.put(batch.groupId(), batch.appliedLsn());
            }

            @Override
            public void arriving(Envelope envelope) {
                if (envelope.message() instanceof Message.PartitionCall call
                        && call.request() instanceof PartitionRequest.Range range
                        && range.search().isPresent()) {
                    long group = call.group().value();
                    var lacked =
                            changeTimesOf(group).higherEntry(appliedLsns.getOrDefault(group, 0L));
                    if (lacked != null) {
                        completeTimes.replaceAll(
                                (_, time) -> Math.min(time, lacked.getValue() - 1));
                    }
                }
            }
        };
    }

    /**
     * Notes that a search is sent now, and returns the callback for its answer, or the lack of one.
     */
    public Consumer<Optional<SearchVectorsResponse>> calling(ReferenceSearch search) {
        long number = begun++;
        completeTimes.put(number, now);
        return answer -> {
            long completeTime = Objects.requireNonNull(completeTimes.remove(number));
            answer.ifPresent(present -> check(search, present, completeTime));
        };
    }

    private void check(ReferenceSearch search, SearchVectorsResponse answer, long completeTime) {
        checked++;
        List<Item> certain = new ArrayList<>();
        List<Item> possible = new ArrayList<>();
        for (EntryVersion version :
                versions.getOrDefault(search.index().placement().id().value(), List.of())) {
            if (version.until > completeTime) {
                possible.add(version.entry);
            }
            if (version.since <= completeTime && version.until > now) {
                certain.add(version.entry);
            }
        }
        search.errorOf(answer, certain, possible).ifPresent(this::violated);
    }

    public void violated(String error) {
        violations.add(Property.SEARCHES, error);
    }

    public String summary() {
        return "searches   %d of %d answered and checked".formatted(checked, begun);
    }
}
