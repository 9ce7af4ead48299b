package dev.stator.simulator.cluster;

import dev.stator.controlplane.autoadmin.context.ArchivePort;
import dev.stator.controlplane.autoadmin.context.OldArchivePort;
import dev.stator.protocol.archive.ArchiveAssignment;
import dev.stator.protocol.archive.ArchiveOrders;
import dev.stator.protocol.archive.ArchiveReport;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.jobs.JobWorker;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** The threads of one run of a node that use the archive, as its auto-admin sees them. */
final class ArchiveProcess implements ArchivePort {
    private final SpoolProcess spool;
    private final SimulatedArchive archive;
    private final SplittableRandom random;
    private final ArchivistProcess archivist;
    private final OldArchiveProcess old;
    private final JobProcess jobs;
    private final WitnessProcess witness;

    ArchiveProcess(ArchiveHost process, SimulatedArchive archive, SpoolProcess spool) {
        this.spool = spool;
        this.archive = archive;
        this.random = process.simulation().split();
        this.archivist = new ArchivistProcess(process, archive);
        this.old = new OldArchiveProcess(process, archive);
        this.jobs = new JobProcess(process, archive, old.archives());
        this.witness = new WitnessProcess(process, archive);
    }

    WitnessProcess witness() {
        return witness;
    }

    void start() {
        archivist.start();
        old.start();
        jobs.start();
    }

    OldArchivePort oldArchives() {
        return old.archives();
    }

    JobWorker jobWorker() {
        return jobs.worker();
    }

    @Override
    public boolean archivesAll() {
        return archive.archivesAll();
    }

    @Override
    public String keyId() {
        return "";
    }

    @Override
    public String displayLocation() {
        return archive.keeping().place();
    }

    @Override
    @NotSimulated
    public List<String> locations() {
        return List.of(displayLocation());
    }

    @Override
    public void apply(ArchiveOrders orders) {
        spool.obey(orders);
        witness.obey(orders);
    }

    @Override
    public ArchiveReport report() {
        return spool.report().with(witness.doubts());
    }

    @Override
    public long newToken() {
        return random.nextLong();
    }

    @Override
    public void assign(ArchiveAssignment next) {
        archivist.assign(next);
    }

    @Override
    public void stopArchiver() {
        archivist.assign(null);
    }

    @Override
    public Optional<ArchiveStatus> status() {
        return archivist.status();
    }
}
