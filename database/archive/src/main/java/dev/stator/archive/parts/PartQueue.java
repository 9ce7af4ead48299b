package dev.stator.archive.parts;

import dev.stator.protocol.workers.PartSourcePort;
import dev.stator.protocol.workers.PartState;
import dev.stator.protocol.workers.Work;
import dev.stator.protocol.workers.WorkPart;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Passes parts from the archiver's thread to auto-admin's, and their ends back. */
public final class PartQueue implements PartSourcePort {
    private final Runnable wake;
    private final Map<Work.Kind, Integer> workers = new EnumMap<>(Work.Kind.class);
    private final SortedMap<Long, WorkPart> offered = new TreeMap<>();
    private final Map<Long, PartState> ended = new TreeMap<>();
    private long lastId;

    /**
     * @param wake makes the archiver's next step due
     */
    public PartQueue(Runnable wake) {
        this.wake = wake;
    }

    @Override
    public synchronized void setWorkers(Work.Kind kind, int count) {
        workers.put(kind, count);
    }

    @Override
    public synchronized List<WorkPart> offered() {
        return List.copyOf(offered.values());
    }

    @Override
    public synchronized void ended(long id, PartState state) {
        if (offered.remove(id) != null) {
            ended.put(id, state);
            wake.run();
        }
    }

    public synchronized int workers(Work.Kind kind) {
        return workers.getOrDefault(kind, 0);
    }

    /** Offers work, and returns the id of its part. */
    public synchronized long offer(Work work) {
        offered.put(++lastId, new WorkPart(lastId, work));
        return lastId;
    }

    /** Returns the final state of a part, or null before its end. */
    public synchronized @Nullable PartState endOf(long id) {
        return ended.get(id);
    }

    /** Forgets a part, and any end that it may still have. */
    public synchronized void remove(long id) {
        offered.remove(id);
        ended.remove(id);
    }

    /** Forgets all parts. */
    public synchronized void clear() {
        offered.clear();
        ended.clear();
    }
}
