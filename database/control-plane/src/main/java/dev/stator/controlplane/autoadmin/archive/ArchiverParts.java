package dev.stator.controlplane.autoadmin.archive;

import dev.stator.controlplane.autoadmin.workers.Workers;
import dev.stator.protocol.workers.PartSourcePort;
import dev.stator.protocol.workers.PartState;
import dev.stator.protocol.workers.Work;
import dev.stator.protocol.workers.WorkPart;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Gives the parts that the archiver offers to workers, and returns their ends. */
final class ArchiverParts {
    private static final List<Work.Kind> KINDS =
            List.of(Work.Kind.SORT, Work.Kind.MERGE, Work.Kind.CHECK);

    private final Workers workers;
    private final PartSourcePort source;

    /** The parts that workers have, by the archiver's ids. */
    private final SortedMap<Long, Workers.Assignment> assigned = new TreeMap<>();

    ArchiverParts(Workers workers, PartSourcePort source) {
        this.workers = workers;
        this.source = source;
    }

    /**
     * Takes the steps that are due.
     *
     * @param isOpen whether the archiver has answered the present claim, so that its parts are of
     *     this term
     */
    void advance(boolean isOpen) {
        KINDS.forEach(kind -> source.setWorkers(kind, workers.count(new Work.Lane(kind, 0))));
        List<WorkPart> offered = isOpen ? source.offered() : List.of();
        Set<Long> withdrawn = new TreeSet<>(assigned.keySet());
        offered.forEach(part -> withdrawn.remove(part.id()));
        withdrawn.forEach(id -> Objects.requireNonNull(assigned.remove(id)).withdraw());
        for (WorkPart part : offered) {
            if (assigned.containsKey(part.id())) {
                continue;
            }
            if (workers.count(part.work().lane()) == 0) {
                source.ended(part.id(), new PartState.Failed("no node takes it"));
            } else {
                workers.assign(part.work(), () -> ended(part.id()))
                        .ifPresent(assignment -> assigned.put(part.id(), assignment));
            }
        }
    }

    private void ended(long id) {
        source.ended(id, Objects.requireNonNull(assigned.remove(id)).state());
    }
}
