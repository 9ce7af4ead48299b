package dev.stator.core.node.snapshot;

import dev.stator.core.node.port.ShardPort;
import dev.stator.core.node.port.SnapshotView;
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

    /** Closes every view. No read may be under way. */
    void closeAll() {
        views.forEach(SnapshotView::close);
        views.clear();
    }
}
