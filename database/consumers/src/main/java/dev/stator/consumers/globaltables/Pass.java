package dev.stator.consumers.globaltables;

import dev.stator.model.error.ApiError;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.globaltables.LinkState;
import dev.stator.replication.Invariants;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Sends a remote region every item and tombstone whose version is higher here. Several key ranges
 * are compared at once, each page by page. A range that fails goes to the end of the queue.
 *
 * <p>The pass is done when no range is left, and the cursors have passed a watermark that was set
 * after that.
 */
final class Pass {
    private final PageComparison.Scope scope;
    private final LinkState.Pass state;
    private final List<Range> ranges = new ArrayList<>();
    private int running;
    private long endWatermark = Long.MAX_VALUE;
    private boolean isClosed;

    private final class Range implements PageComparison.Owner {
        private final RetryBackoff backoff = new RetryBackoff(scope.replica().context.port);

        /** The findings of a page are counted once, however often their repair fails. */
        private final Set<PlacementKey> reported = new TreeSet<>();

        private KeyRange left;
        private boolean isBusy;

        Range(KeyRange left) {
            this.left = left;
        }

        void start() {
            isBusy = true;
            running++;
            Runnable compare = () -> new PageComparison(scope, state, left, this).start();
            if (state.kind() == LinkState.Kind.DAILY) {
                scope.replica().context.paceDaily(compare);
            } else {
                compare.run();
            }
        }

        @Override
        public boolean isClosed() {
            return isClosed;
        }

        @Override
        public boolean isNewFinding(PlacementKey key) {
            return reported.add(key);
        }

        @Override
        public void compared(Optional<PlacementKey> next) {
            Invariants.check(
                    isBusy && next.map(key -> key.compareTo(left.from()) > 0).orElse(true),
                    "a range shrinks by a page that was compared",
                    left,
                    next);
            running--;
            isBusy = false;
            backoff.succeeded();
            reported.clear();
            next.filter(left::contains)
                    .ifPresentOrElse(
                            key -> left = new KeyRange(key, left.to()), () -> ranges.remove(this));
            tick();
        }

        @Override
        public void failed(ApiError error) {
            running--;
            ranges.remove(this);
            ranges.add(this);
            scope.replica().context.port.after(backoff.failed(error), this::retry);
            tick();
        }

        private void retry() {
            isBusy = false;
            tick();
        }
    }

    Pass(PageComparison.Scope scope, LinkState.Pass state) {
        this.scope = scope;
        this.state = state;
        state.left().forEach(range -> ranges.add(new Range(range)));
    }

    static List<KeyRange> rangesOf(LinkState.Kind kind) {
        return KeyRange.splitEvenly(kind == LinkState.Kind.DAILY ? 1 : 8);
    }

    void close() {
        isClosed = true;
    }

    /** Returns the state from which another term can continue. */
    LinkState.Pass checkpoint() {
        return state.withLeft(ranges.stream().map(range -> range.left).toList());
    }

    boolean isDone() {
        return scope.sender().passed().number() >= endWatermark;
    }

    Optional<String> cause() {
        return ranges.stream().flatMap(range -> range.backoff.lastingCause().stream()).findFirst();
    }

    void tick() {
        if (isClosed || !scope.remote().isReady()) {
            return;
        }
        if (ranges.isEmpty() && endWatermark == Long.MAX_VALUE) {
            endWatermark = scope.sender().requestWatermark();
        }
        int runningMax = state.kind().verifies() ? 2 : 8;
        for (Range range : List.copyOf(ranges)) {
            if (!range.isBusy && running < runningMax) {
                range.start();
            }
        }
    }
}
