package dev.stator.simulator.cluster;

import dev.stator.controlplane.autoadmin.context.ArchivePort;
import dev.stator.controlplane.autoadmin.context.OldArchivePort;
import dev.stator.protocol.archive.ArchiveAssignment;
import dev.stator.protocol.archive.ArchiveOrders;
import dev.stator.protocol.archive.ArchiveReport;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.jobs.JobWorker;
import dev.stator.protocol.workers.PartSourcePort;
import dev.stator.protocol.workers.PartWorkerPort;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/** The threads of one incarnation of a node that use the archive, as its auto-admin sees them. */
final class ArchiveProcess implements ArchivePort {
    private final SpoolProcess spool;
    private final SimulatedArchive archive;
    private final SplittableRandom random;
    private final ArchiverProcess archiver;
    private final OldArchiveProcess old;
    private final JobProcess jobs;
    private final ScrubReaderProcess scrubReader;

    ArchiveProcess(ArchiveHost process, SimulatedArchive archive, SpoolProcess spool) {
        this.spool = spool;
        this.archive = archive;
        this.random = process.simulation().split();
        this.archiver = new ArchiverProcess(process, archive);
        this.old = new OldArchiveProcess(process, archive);
        this.jobs = new JobProcess(process, archive, old.archives());
        this.scrubReader = new ScrubReaderProcess(process, archive);
    }

    ScrubReaderProcess scrubReader() {
        return scrubReader;
    }

    void start() {
        archiver.start();
        old.start();
        jobs.start();
    }

    OldArchivePort oldArchives() {
        return old.archives();
    }

    JobWorker jobWorker() {
        return jobs;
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
        return archive.storage().location();
    }

    @Override
    @NotSimulated
    public List<String> locations() {
        return List.of(displayLocation());
    }

    @Override
    public void apply(ArchiveOrders orders) {
        spool.apply(orders);
        scrubReader.apply(orders);
    }

    @Override
    public ArchiveReport report() {
        return spool.report().with(scrubReader.scrubRequests());
    }

    @Override
    public long newToken() {
        return random.nextLong();
    }

    @Override
    public void assign(ArchiveAssignment next) {
        archiver.assign(next);
    }

    @Override
    public PartSourcePort partSource() {
        return archiver.partSource();
    }

    @Override
    public PartWorkerPort partWorker() {
        return archiver.partWorker();
    }

    @Override
    public void stopArchiver() {
        archiver.assign(null);
    }

    @Override
    public Optional<ArchiveStatus> status() {
        return archiver.status();
    }
}
