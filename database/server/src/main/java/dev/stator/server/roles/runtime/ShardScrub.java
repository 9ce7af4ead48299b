package dev.stator.server.roles.runtime;

import dev.stator.protocol.scrub.ScrubFinding;
import dev.stator.protocol.store.StorePosition;
import dev.stator.protocol.store.StoreRange;
import dev.stator.protocol.store.StoreWrite;
import dev.stator.replication.GroupId;
import dev.stator.storageengine.store.CorruptStoreException;
import dev.stator.storageengine.store.StoreView;
import dev.stator.storagenode.shard.port.ArchiveCopy;
import dev.stator.storagenode.shard.port.ScrubLimits;
import dev.stator.storagenode.shard.port.ScrubPort;
import dev.stator.storagenode.shard.port.ShardPort;
import dev.stator.storagenode.shard.port.SnapshotView;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the scrub of one shard to the node's store, its evidence and its log. */
final class ShardScrub implements ScrubPort {
    private static final Logger LOG = LoggerFactory.getLogger(ShardScrub.class);

    /** Runs a read on a copier, and then one of the completions as an event of the shard. */
    interface Copier {
        void copy(DiskRead read, Runnable then, Consumer<String> damaged);
    }

    private final ShardNode node;
    private final NodeScrub scrub;

    /** Runs a completion as an event of the shard. */
    private final Executor shard;

    private final Copier copier;

    /** The open views, also those on their way to the shard: the store cannot close before them. */
    private final Set<StoreView> views = new HashSet<>();

    private boolean isClosed;

    ShardScrub(ShardNode node, NodeScrub scrub, Executor shard, Copier copier) {
        this.node = node;
        this.scrub = scrub;
        this.shard = shard;
        this.copier = copier;
    }

    @Override
    public ScrubLimits limits() {
        return scrub.ofEachShard();
    }

    @Override
    public void viewAfterBatches(Consumer<SnapshotView> then) {
        node.storeLoop()
                .view(view -> {
                    if (adopt(view)) {
                        shard.execute(() -> then.accept(new CheckingView(view)));
                    } else {
                        view.close();
                    }
                });
    }

    private synchronized boolean adopt(StoreView view) {
        return !isClosed && views.add(view);
    }

    private synchronized void release(StoreView view) {
        views.remove(view);
        view.close();
    }

    /** Closes all views, and those that open later. No read may be in flight. */
    synchronized void close() {
        isClosed = true;
        views.forEach(StoreView::close);
        views.clear();
    }

    private final class CheckingView implements SnapshotView {
        private final StoreView view;

        CheckingView(StoreView view) {
            this.view = view;
        }

        @Override
        public StorePosition position(GroupId group) {
            try {
                return Objects.requireNonNullElse(view.position(group.value()), StorePosition.NONE);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void scan(ShardPort.StoreScan scan, Runnable then, Consumer<String> damaged) {
            copier.copy(
                    () -> {
                        try {
                            scanAndCheck(scan);
                        } catch (CorruptStoreException e) {
                            throw e;
                        } catch (IOException e) {
                            // A bad sector that no client reads is a finding, and stops no node.
                            throw new CorruptStoreException(String.valueOf(e.getMessage()), e);
                        }
                    },
                    then,
                    damaged);
        }

        private void scanAndCheck(ShardPort.StoreScan scan) throws IOException {
            byte[][] to = {scan.range().to()};
            view.scan(
                    scan.range(),
                    (key, value) -> {
                        boolean wantsMore = scan.collector().collect(key, value);
                        if (!wantsMore) {
                            to[0] = StoreRange.after(key);
                        }
                        return wantsMore;
                    });
            node.store().checkFiles(new StoreRange(scan.range().from(), to[0]));
        }

        @Override
        public void close() {
            release(view);
        }
    }

    @Override
    public void keepEvidence(
            GroupId group, long lsn, List<StoreWrite> rows, Consumer<Boolean> kept) {
        boolean[] isKept = {false};
        copier.copy(
                () -> isKept[0] = keep(group, lsn, rows),
                () -> kept.accept(isKept[0]),
                _ -> kept.accept(false));
    }

    private boolean keep(GroupId group, long lsn, List<StoreWrite> rows) {
        try {
            if (node.diskIsFull()) {
                throw new IOException("the disk is full");
            }
            String file = scrub.evidence().save(group, lsn, rows);
            LOG.warn(
                    "the replica of partition {} is about to be repaired; its differing rows ({}) are saved in {}",
                    group.value(),
                    rows.size(),
                    file);
            return true;
        } catch (IOException e) {
            LOG.error(
                    "the replica of partition {} is not repaired, because its differing rows cannot be saved: {}",
                    group.value(),
                    e.getMessage());
            return false;
        }
    }

    @Override
    public Optional<ArchiveCopy> archive() {
        return scrub.archiveReader().map(archiveReader -> archiveReader.copyFor(shard));
    }

    @Override
    public void found(GroupId group, ScrubFinding finding) {
        LOG.error(
                "the scrub of partition {} has a finding of kind {}{}, at or after the store key [{}]",
                group.value(),
                finding.kind(),
                finding.node().map(id -> " on node " + scrub.names().apply(id)).orElse(""),
                HexFormat.of().formatHex(finding.key().unsafeArray()));
    }
}
