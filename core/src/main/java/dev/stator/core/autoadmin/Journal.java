package dev.stator.core.autoadmin;

import dev.stator.core.wire.AdminMessage.ClusterEvent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Keeps what becomes of nodes and groups, for operators. Of what happens to many groups for one
 * reason there is one event for some seconds.
 */
final class Journal {
    static final long GATHERED_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Tenure tenure;
    private final List<ClusterEvent> unwritten = new ArrayList<>();
    private final Map<String, Integer> gathered = new LinkedHashMap<>();
    private long gatheredSinceNanos;
    private boolean writing;

    Journal(Tenure tenure) {
        this.tenure = tenure;
    }

    void note(String text) {
        unwritten.add(new ClusterEvent(tenure.wallMillis(), text));
        tenure.host().happened(text);
    }

    /** It happens to one group more. */
    void noteGroup(String reason) {
        if (gathered.isEmpty()) {
            gatheredSinceNanos = tenure.nowNanos();
        }
        gathered.merge(reason, 1, Integer::sum);
    }

    void tick() {
        if (!gathered.isEmpty() && tenure.nowNanos() - gatheredSinceNanos >= GATHERED_NANOS) {
            gathered.forEach((reason, groups) ->
                    note((groups == 1 ? "1 group: " : groups + " groups: ") + reason));
            gathered.clear();
        }
        if (!unwritten.isEmpty() && !writing && tenure.records().queued() == 0) {
            writing = true;
            tenure.records().submit(new WriteTask());
        }
    }

    private final class WriteTask implements TableRecords.Task {
        @Override
        public void start() {
            List<ClusterEvent> written = List.copyOf(unwritten);
            EventList before = tenure.records().events();
            EventList after = before.adding(written, tenure.wallMillis());
            tenure.records()
                    .replace(
                            before,
                            after,
                            commit -> {
                                if (commit == TableRecords.Commit.CONFLICT) {
                                    tenure.reload(this::start);
                                    return;
                                }
                                unwritten.subList(0, written.size()).clear();
                                writing = false;
                                tenure.records().finished();
                            });
        }

        @Override
        public void abandon() {}
    }
}
