package dev.stator.tools.gameday;

import dev.stator.tools.gameday.TimelineEntry.Source;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The clock of one scenario, and what happened in it. Thread-safe. */
final class Timeline {
    /** Beyond this only the game day's own entries are kept, and one that says so. */
    static final int ENTRIES_MAX = 1_000;

    private volatile long beganNanos = System.nanoTime();
    private final List<TimelineEntry> entries = new ArrayList<>();

    /** Sets the clock to zero, and forgets what happened before. */
    synchronized void restart() {
        beganNanos = System.nanoTime();
        entries.clear();
    }

    long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNanos);
    }

    void add(Source source, String text) {
        add(source, "", "", text);
    }

    synchronized void add(Source source, String kind, String node, String text) {
        if (entries.size() < ENTRIES_MAX || source == Source.GAME) {
            entries.add(new TimelineEntry(nowMillis(), source, kind, node, text));
        }
        if (entries.size() == ENTRIES_MAX) {
            add(Source.GAME, "further reports of Stator are left out");
        }
    }

    synchronized List<TimelineEntry> entries() {
        return List.copyOf(entries);
    }
}
