package dev.stator.server.recover;

import dev.stator.replication.Ballot;
import dev.stator.replication.LogEntry;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A group's log, joined from the stretches of all directories.
 *
 * <p>It ends as a new leader's would: with the last entry of the highest ballot, then LSN. So it
 * has every acknowledged write that any of the stretches has, and it may have writes whose outcome
 * no client has learned. From that end it goes back: a stretch that has an entry also has the right
 * ones before it. Where no stretch has the wanted entry the log has a gap, below which the stretch
 * of the highest ballot goes on.
 */
final class JoinedLog {
    private static final Comparator<EntryName> LATER =
            Comparator.comparing(EntryName::ballot).thenComparingLong(EntryName::lsn);

    private final Deque<Part> parts = new ArrayDeque<>();
    private final long lastLsn;

    /** An LSN and a ballot name one entry for ever. */
    record EntryName(long lsn, Ballot ballot) {}

    /** A stretch up to one of its entries. */
    private record Part(Stretch stretch, long lastLsn) {
        EntryName end() {
            return new EntryName(lastLsn, stretch.ballotAt(lastLsn));
        }
    }

    /**
     * @param applied the last entry of each store
     */
    JoinedLog(List<Stretch> stretches, List<EntryName> applied) {
        EntryName wanted = end(stretches, applied);
        lastLsn = wanted.lsn();
        Optional<Part> part = partUpTo(stretches, wanted, true);
        while (part.isPresent()) {
            parts.addFirst(part.get());
            Stretch stretch = part.get().stretch();
            long base = stretch.baseLsn();
            wanted = new EntryName(base, stretch.baseBallot().orElse(stretch.ballotAt(base + 1)));
            part = partUpTo(stretches, wanted, stretch.baseBallot().isPresent());
        }
    }

    /** A stretch that contradicts a committed entry was abandoned, whatever its ballot. */
    private static EntryName end(List<Stretch> stretches, List<EntryName> applied) {
        List<EntryName> known = new ArrayList<>(applied);
        for (Stretch stretch : stretches) {
            stretch.baseBallot().ifPresent(it -> known.add(new EntryName(stretch.baseLsn(), it)));
        }
        EntryName committed =
                known.stream()
                        .max(Comparator.comparingLong(EntryName::lsn))
                        .orElse(new EntryName(0, Ballot.NONE));
        long lsn = committed.lsn();
        return stretches.stream()
                .filter(it -> it.lastLsn() > Math.max(lsn, it.baseLsn()))
                .filter(it -> !it.has(lsn) || it.ballotAt(lsn).equals(committed.ballot()))
                .map(it -> new Part(it, it.lastLsn()).end())
                .filter(end -> !committed.ballot().isAbove(end.ballot()))
                .max(LATER)
                .orElse(committed);
    }

    /**
     * @param isExact false if the wanted entry may also have a lower ballot
     */
    private static Optional<Part> partUpTo(
            List<Stretch> stretches, EntryName wanted, boolean isExact) {
        return stretches.stream()
                .map(stretch -> new Part(stretch, Math.min(wanted.lsn(), stretch.lastLsn())))
                .filter(part -> part.stretch().has(part.lastLsn()))
                .filter(part ->
                        (isExact && part.lastLsn() == wanted.lsn())
                                ? part.end().equals(wanted)
                                : !part.end().ballot().isAbove(wanted.ballot()))
                .max(Comparator.comparing(Part::end, LATER));
    }

    /** Returns the highest LSN that the group is known to have reached. */
    long lastLsn() {
        return lastLsn;
    }

    /** Returns whether it has every entry above one LSN and up to another. */
    boolean hasAll(long afterLsn, long toLsn) {
        long reached = afterLsn;
        for (Part part : parts) {
            if (part.stretch().baseLsn() <= reached) {
                reached = Math.max(reached, part.lastLsn());
            }
        }
        return reached >= toLsn;
    }

    /** Returns the splits and configurations, in their order. */
    List<LogEntry> landmarks() {
        return parts.stream()
                .flatMap(part -> part.stretch().landmarksUpTo(part.lastLsn()).stream())
                .toList();
    }

    /** Reads the entries that it has above one LSN and up to another. */
    void read(long afterLsn, long toLsn, Consumer<LogEntry> each) throws IOException {
        for (Part part : parts) {
            if (part.lastLsn() > afterLsn) {
                part.stretch().read(afterLsn, Math.min(toLsn, part.lastLsn()), each);
            }
        }
    }
}
