package dev.stator.storagenode.shard.snapshot;

import dev.stator.storagenode.shard.port.ShardPort;
import dev.stator.storagenode.shard.port.SnapshotView;
import java.util.LinkedHashSet;
import java.util.Set;

/** The open views of the store, from which snapshots and repairs read. */
final class StoreViews {
    private final ShardPort port;
    private final Set<SnapshotView> views = new LinkedHashSet<>();

    StoreViews(ShardPort port) {
        this.port = port;
    }

    SnapshotView open() {
        SnapshotView view = port.viewStore();
        views.add(view);
        return view;
    }

    void close(SnapshotView view) {
        views.remove(view);
        view.close();
    }

    /** Closes every view. No read may be in flight. */
    void closeAll() {
        views.forEach(SnapshotView::close);
        views.clear();
    }
}
