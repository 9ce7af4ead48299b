package dev.stator.storagenode.partition;

import dev.stator.protocol.format.StoreKey;
import dev.stator.protocol.store.StoreRange;
import java.util.function.Consumer;

/**
 * Reads the {@link LeadershipRows} for a new leader.
 *
 * <p>The rows hold all that earlier leaders committed only when the store has the first entry of
 * the new ballot. So the loader waits for that entry, then scans the rows, and then passes them on.
 * It retries a scan that meets damage. Most groups have no such rows, and need no scan.
 *
 * <p>A scan may outlast the leadership that began it. Its result is then ignored.
 */
final class LeadershipLoader {
    private final PartitionHost host;
    private final ServingState serving;
    private final CommittedState committed;
    private final Consumer<LeadershipRows> loaded;

    private boolean readsRows;

    /** Rises whenever a leadership begins or ends. */
    private long generation;

    LeadershipLoader(
            PartitionHost host,
            ServingState serving,
            CommittedState committed,
            Consumer<LeadershipRows> loaded) {
        this.host = host;
        this.serving = serving;
        this.committed = committed;
        this.loaded = loaded;
    }

    void start() {
        generation++;
        prepareToLead();
    }

    void stop() {
        generation++;
        readsRows = false;
    }

    /** Begins to read the rows, if this replica needs them and the store is ready. */
    void prepareToLead() {
        if (serving.hasLoadedRows() || readsRows || !serving.ready()) {
            return;
        }
        if (!committed.records().ownRows()) {
            finish(new LeadershipRows());
            return;
        }
        readsRows = true;
        long startedIn = generation;
        LeadershipRows rows = new LeadershipRows();
        StoreRange range = StoreKey.leadershipRowsOf(committed.descriptor().group());
        host.scan(
                range.from(),
                range.to(),
                true,
                rows,
                new PartitionHost.ScanEnd() {
                    @Override
                    public void done() {
                        if (startedIn == generation) {
                            readsRows = false;
                            finish(rows);
                        }
                    }

                    @Override
                    public void damaged() {
                        if (startedIn == generation) {
                            readRowsAgain();
                        }
                    }
                });
    }

    private void readRowsAgain() {
        readsRows = true;
        host.retryLater(() -> {
            readsRows = false;
            prepareToLead();
        });
    }

    private void finish(LeadershipRows rows) {
        PageCollector.CorruptRow corrupt = rows.corrupt();
        if (corrupt != null) {
            host.corrupt(corrupt.key(), corrupt.detail());
            readRowsAgain();
            return;
        }
        loaded.accept(rows);
    }
}
