package dev.stator.simulator.recovery;

import dev.stator.api.shapes.DescribeContinuousBackupsResponse.PointInTimeRecovery;
import dev.stator.simulator.check.Property;
import dev.stator.simulator.cluster.SimulatedLocation;
import dev.stator.simulator.recovery.Expectations.RecoverableTable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** What a client does and checks while the object store has a fault. */
final class StoreFaultChecks {
    /** This is longer than a deletion waits in an outage if the archive has its table. */
    private static final Duration LONG_OUTAGE = Duration.ofSeconds(40);

    private final Site site;
    private final BlockingApi api;

    StoreFaultChecks(Site site) {
        this.site = site;
        this.api = site.api;
    }

    /** Loses a data file. A backup that then becomes AVAILABLE must not need it. */
    void backUpOverMissingFile() {
        SimulatedLocation location = site.archive().location();
        List<String> files =
                location.names().stream().filter(name -> name.contains("/layers/")).toList();
        location.lose(site.any(files));
        List<Expectations.ExpectedBackup> before = List.copyOf(site.expected.backups);
        site.backUp(site.any(site.expected.tables));
        for (Expectations.ExpectedBackup backup : site.expected.backups) {
            if (!before.contains(backup)) {
                ClaimChecker.requireRestored(
                        backup + " is new and AVAILABLE",
                        new RestoreRunner(site).failureOf(backup));
            }
        }
        location.repair();
    }

    /** Restarts the cluster, and checks that the latest restorable time does not go back. */
    void restart() {
        RecoverableTable table = site.any(site.expected.tables);
        Optional<Long> before = latestOf(table);
        site.restart();
        Optional<Long> after = latestOf(table);
        if (before.isPresent() && after.filter(millis -> millis < before.get()).isPresent()) {
            throw new ViolationException(
                    Property.CLAIMS,
                    "the latest restorable time of %s goes back from %d to %d"
                            .formatted(table.name(), before.get(), after.get()));
        }
    }

    private Optional<Long> latestOf(RecoverableTable table) {
        return api.recoveryOf(table.name()).map(PointInTimeRecovery::latestRestorableMillis);
    }

    /**
     * Creates and deletes a table during an outage. It must keep its items, and get its backup.
     *
     * @param end ends the outage
     */
    void deleteBeforeFirstCopy(Runnable end) {
        site.createTable();
        RecoverableTable table = site.expected.tables.getLast();
        site.writer.burst(10);
        long deletedMillis = api.nowMillis();
        site.delete(table);
        api.sleep(LONG_OUTAGE);
        if (api.statusOf(table.name()).isEmpty()) {
            throw new ViolationException(
                    Property.DURABILITY, table.name() + " is gone before the archive has it");
        }
        end.run();
        site.awaitSystemBackup(table, deletedMillis);
    }
}
