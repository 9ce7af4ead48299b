package dev.stator.server.startup.embedded;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Opens the files of several zones in parallel, because most of the time is spent waiting for the
 * disk.
 */
final class SideBySide {
    private SideBySide() {}

    /** Opens the files of one zone. */
    interface Opening<K, T> {
        T open(K zone) throws IOException;
    }

    /** The result of opening one zone. */
    sealed interface Outcome<T> {
        record Opened<T>(T value) implements Outcome<T> {}

        record Failed<T>(IOException cause) implements Outcome<T> {}
    }

    /** Tries all zones, and returns the outcomes in the order of the zones. */
    static <K, T> SequencedMap<K, Outcome<T>> open(List<K> zones, Opening<K, T> opening)
            throws InterruptedException {
        List<Callable<Outcome<T>>> tasks = new ArrayList<>();
        zones.forEach(zone -> tasks.add(() -> attempt(zone, opening)));
        SequencedMap<K, Outcome<T>> outcomes = new LinkedHashMap<>();
        try (ExecutorService threads =
                Executors.newThreadPerTaskExecutor(
                        Thread.ofPlatform().daemon().name("open-", 0).factory())) {
            List<Future<Outcome<T>>> done = threads.invokeAll(tasks);
            for (int i = 0; i < zones.size(); i++) {
                outcomes.put(zones.get(i), done.get(i).get());
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        }
        return outcomes;
    }

    private static <K, T> Outcome<T> attempt(K zone, Opening<K, T> opening) {
        try {
            return new Outcome.Opened<>(opening.open(zone));
        } catch (IOException e) {
            return new Outcome.Failed<>(e);
        }
    }
}
