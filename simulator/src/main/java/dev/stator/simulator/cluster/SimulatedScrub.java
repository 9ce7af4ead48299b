package dev.stator.simulator.cluster;

import dev.stator.protocol.scrub.ScrubFinding;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.replication.GroupId;
import dev.stator.storagenode.shard.port.ArchiveCopy;
import dev.stator.storagenode.shard.port.ScrubLimits;
import dev.stator.storagenode.shard.port.ScrubPort;
import dev.stator.storagenode.shard.port.SnapshotView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * What the scrubs of a simulated cluster share: whether passes begin, and what they have reported.
 */
public final class SimulatedScrub {
    /** A partition has several ranges, and a history several passes. */
    public static final ScrubLimits OFTEN = new ScrubLimits(3_000, 64L << 20, 2_000);

    private static final ScrubLimits NEVER =
            new ScrubLimits(Long.MAX_VALUE / 4, OFTEN.bytesPerSecond(), OFTEN.rangeBytes());

    private final List<byte[]> evidence = new ArrayList<>();
    private final ScrubLimits limits;
    private final Listener listener;
    private boolean isPaused;

    /** Receives the findings of all leaders. */
    public interface Listener {
        void found(GroupId group, ScrubFinding finding);
    }

    public SimulatedScrub(ScrubLimits limits, Listener listener) {
        this.limits = limits;
        this.listener = listener;
    }

    /** While the scrub is paused, passes end and none begins. */
    public void setPaused(boolean paused) {
        isPaused = paused;
    }

    /** Returns whether a replica has kept its row of this key as evidence. */
    public boolean hasEvidenceOf(byte[] key) {
        return evidence.stream().anyMatch(kept -> Arrays.equals(kept, key));
    }

    /**
     * @param afterBatches runs something when the store has the batches given so far
     * @param view opens a view of the store as it is now
     * @param event runs a completion later, as an event of the shard
     */
    ScrubPort portOf(
            Consumer<Runnable> afterBatches,
            Supplier<SnapshotView> view,
            Consumer<Runnable> event,
            BooleanSupplier diskIsFull,
            Supplier<Optional<ScrubReaderProcess>> scrubReader) {
        return new ScrubPort() {
            @Override
            public ScrubLimits limits() {
                return isPaused ? NEVER : limits;
            }

            @Override
            public void viewAfterBatches(Consumer<SnapshotView> then) {
                afterBatches.accept(() -> {
                    SnapshotView opened = view.get();
                    event.accept(() -> then.accept(opened));
                });
            }

            @Override
            public void keepEvidence(
                    GroupId group, long lsn, List<StoreWrite> rows, Consumer<Boolean> kept) {
                boolean hasSpace = !diskIsFull.getAsBoolean();
                if (hasSpace) {
                    rows.forEach(row -> evidence.add(row.key()));
                }
                event.accept(() -> kept.accept(hasSpace));
            }

            @Override
            public Optional<ArchiveCopy> archive() {
                return scrubReader.get().map(reader -> reader.of(event));
            }

            @Override
            public void found(GroupId group, ScrubFinding finding) {
                listener.found(group, finding);
            }
        };
    }
}
