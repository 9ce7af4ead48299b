package dev.stator.simulator.cluster;

import dev.stator.archive.parts.ArchivePart;
import dev.stator.archive.parts.PartCodec;
import dev.stator.archive.sortedrun.SortedRunRange;
import dev.stator.protocol.workers.PartSourcePort;
import dev.stator.protocol.workers.PartState;
import dev.stator.protocol.workers.Work;
import dev.stator.protocol.workers.WorkPart;
import dev.stator.simulator.engine.RareEvent;
import dev.stator.simulator.engine.Simulation;
import dev.stator.simulator.plant.ArchiveBugs;
import java.util.List;

/** Passes an archiver's parts to auto-admin, and counts the rare ones. */
record ObservedParts(PartSourcePort source, ArchiveHost process) implements PartSourcePort {
    @Override
    public void setWorkers(Work.Kind kind, int workers) {
        source.setWorkers(kind, workers);
    }

    @Override
    public List<WorkPart> offered() {
        return source.offered();
    }

    @Override
    public void ended(long id, PartState state) {
        for (WorkPart offered : source.offered()) {
            if (offered.id() == id) {
                ArchivePart part =
                        PartCodec.decodeOrder(((Work.OfArchive) offered.work()).order()).part();
                count(part, state);
                source.ended(id, ArchiveBugs.plant(process.bug(), part, state));
            }
        }
    }

    private void count(ArchivePart part, PartState end) {
        Simulation simulation = process.simulation();
        if (!(end instanceof PartState.Done)) {
            simulation.happened(
                    end instanceof PartState.Lost ? RareEvent.PART_LOST : RareEvent.PART_FAILED);
            return;
        }
        simulation.happened(RareEvent.PART_DONE);
        if (part instanceof ArchivePart.SortOrder sort && sort.edits().isPresent()) {
            simulation.happened(RareEvent.SORT_EDITED);
        } else if (part instanceof ArchivePart.SortOrder sort && !sort.cuts().isEmpty()) {
            simulation.happened(RareEvent.SORT_CUT);
        } else if (part instanceof ArchivePart.MergeOrder merge
                && !merge.keys().equals(SortedRunRange.ALL)) {
            simulation.happened(RareEvent.MERGE_DIVIDED);
        }
    }
}
