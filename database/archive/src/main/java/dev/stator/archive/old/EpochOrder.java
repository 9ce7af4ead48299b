package dev.stator.archive.old;

import dev.stator.archive.manifest.Manifest;
import dev.stator.archive.manifest.Sharing.Order;
import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Orders the epochs of a cluster by what their manifests have seen of each other. Clocks decide
 * only where neither epoch has seen the other at its beginning.
 */
final class EpochOrder {
    private static final int NAMED_MAX = 20;

    private EpochOrder() {}

    /** An epoch with its latest manifest. */
    record History(long epoch, Manifest manifest) {

        private boolean isConcurrentWith(History other) {
            return manifest.sharing()
                    .seen(other.epoch)
                    .filter(seen ->
                            seen.order() == Order.CONCURRENT
                                    || (seen.number() > 0
                                            && seen.number() < other.manifest.head().number()
                                            && !other.manifest.precedes(
                                                    epoch, manifest.beganMicros())))
                    .isPresent();
        }

        private boolean hasFound(History other) {
            return manifest.sharing()
                    .seen(other.epoch)
                    .filter(seen -> seen.order() == Order.EARLIER && seen.number() > 0)
                    .isPresent();
        }

        private boolean follows(History other) {
            if (isConcurrentWith(other) || other.isConcurrentWith(this) || other.hasFound(this)) {
                return false;
            }
            return hasFound(other)
                    || other.manifest.head().publishedMicros() < manifest.beganMicros();
        }

        private String describe() {
            return "%016x (began %s, last written %s, tables: %d)"
                    .formatted(
                            epoch,
                            Instant.ofEpochMilli(
                                    TimeUnit.MICROSECONDS.toMillis(manifest.beganMicros())),
                            Location.timeOf(manifest),
                            manifest.tables().stream().filter(Location::isLiveTable).count());
        }
    }

    /**
     * Returns the last epoch, if all were written one after the other.
     *
     * @throws IOException if two are not ordered, since a later epoch may continue either
     */
    static long last(String cluster, List<History> all) throws IOException {
        History last = all.getFirst();
        boolean isLinear = true;
        for (int i = 1; i < all.size(); i++) {
            History next = all.get(i);
            isLinear &=
                    all.subList(0, i).stream()
                            .allMatch(other -> next.follows(other) != other.follows(next));
            last = next.follows(last) ? next : last;
        }
        if (isLinear) {
            return last.epoch();
        }
        throw new IOException(
                "the cluster %s has histories that were written at the same time, so one is a copy's: choose one with --epoch. It has %s%s"
                        .formatted(
                                cluster,
                                all.stream()
                                        .sorted(
                                                Comparator.comparing((History each) ->
                                                                Location.timeOf(each.manifest()))
                                                        .reversed())
                                        .limit(NAMED_MAX)
                                        .map(History::describe)
                                        .collect(Collectors.joining(", ")),
                                all.size() > NAMED_MAX ? ", and more" : ""));
    }
}
