package dev.stator.server.roles.archive;

import dev.stator.controlplane.autoadmin.context.ArchivePort;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveAssignment;
import dev.stator.protocol.archive.ArchiveOrders;
import dev.stator.protocol.archive.ArchiveReport;
import dev.stator.protocol.archive.ArchiveStatus;
import dev.stator.protocol.workers.PartSourcePort;
import dev.stator.protocol.workers.PartWorkerPort;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects auto-admin to the spool and the archiver of its node. */
public final class NodeArchive implements ArchivePort, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeArchive.class);

    private final ArchiveAccess access;
    private final Consumer<ArchiveOrders> orders;
    private final Supplier<ArchiveReport> reports;
    private final ArchiverRunner archiver;
    private volatile List<ArchiveAssignment.Table> tables = List.of();

    /** The epoch of the last assignment of this term, or zero. */
    private long epoch;

    /**
     * @param orders passes orders to the node's spool
     * @param reports returns the spool's state, on any thread
     */
    public NodeArchive(
            ArchiveAccess access,
            ArchiverRunner archiver,
            Consumer<ArchiveOrders> orders,
            Supplier<ArchiveReport> reports) {
        this.access = access;
        this.orders = orders;
        this.reports = reports;
        this.archiver = archiver;
    }

    @Override
    public boolean archivesAll() {
        return access.isConfigured();
    }

    @Override
    public String keyId() {
        return access.seal().keyId();
    }

    @Override
    public String displayLocation() {
        return access.location();
    }

    @Override
    public List<String> locations() {
        return access.locations();
    }

    @Override
    public void apply(ArchiveOrders given) {
        orders.accept(given);
    }

    @Override
    public ArchiveReport report() {
        return reports.get();
    }

    @Override
    public long newToken() {
        return new SecureRandom().nextLong();
    }

    @Override
    public void assign(ArchiveAssignment assignment) {
        if (epoch != 0 && epoch != assignment.claim().epoch()) {
            LOG.warn(
                    "the archive begins a new epoch in {}; 'stator admin archive' names the cause",
                    access.location());
        }
        epoch = assignment.claim().epoch();
        tables = assignment.tables();
        archiver.assign(assignment);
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
        epoch = 0;
        archiver.unassign();
    }

    @Override
    public Optional<ArchiveStatus> status() {
        return archiver.status();
    }

    /**
     * Returns the end of the recovery window that is furthest behind. That of a deleted table does
     * not count, since it cannot grow.
     */
    public OptionalLong slowestMicros() {
        Set<TableId> live =
                tables.stream().map(ArchiveAssignment.Table::id).collect(Collectors.toSet());
        return status().stream()
                .flatMap(status -> status.windows().stream())
                .filter(window -> live.contains(window.table()))
                .mapToLong(ArchiveStatus.Window::latestMicros)
                .min();
    }

    @Override
    public void close() {
        archiver.close();
    }
}
