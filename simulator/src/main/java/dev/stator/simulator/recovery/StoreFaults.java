package dev.stator.simulator.recovery;

import dev.stator.api.shapes.DescribeContinuousBackupsResponse.PointInTimeRecovery;
import dev.stator.simulator.check.Property;
import dev.stator.simulator.cluster.SimulatedPlace;
import dev.stator.simulator.recovery.Promises.Table;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** What a client does and checks while the object store has a fault. */
final class StoreFaults {
    /** It is longer than a deletion waits in an outage if the archive has its table. */
    private static final Duration LONG_OUTAGE = Duration.ofSeconds(40);

    private final Site site;
    private final Api api;

    StoreFaults(Site site) {
        this.site = site;
        this.api = site.api;
    }

    /** Loses a data file. A backup that then becomes AVAILABLE must not need it. */
    void backUpOverMissingFile() {
        SimulatedPlace place = site.archive().place();
        List<String> files =
                place.names().stream().filter(name -> name.contains("/layers/")).toList();
        place.lose(site.any(files));
        List<Promises.Saved> before = List.copyOf(site.promises.backups);
        site.backUp(site.any(site.promises.tables));
        for (Promises.Saved backup : site.promises.backups) {
            if (!before.contains(backup)) {
                ClaimChecker.demand(
                        backup + " is new and AVAILABLE", new Restores(site).failureOf(backup));
            }
        }
        place.repair();
    }

    /** Restarts the cluster, which must take no latest restorable time back. */
    void restart() {
        Table table = site.any(site.promises.tables);
        Optional<Long> before = latestOf(table);
        site.restart();
        Optional<Long> after = latestOf(table);
        if (before.isPresent() && after.filter(millis -> millis < before.get()).isPresent()) {
            throw new BrokenPromise(
                    Property.CLAIMS,
                    "the latest restorable time of %s goes back from %d to %d"
                            .formatted(table.name(), before.get(), after.get()));
        }
    }

    private Optional<Long> latestOf(Table table) {
        return api.recoveryOf(table.name()).map(PointInTimeRecovery::latestRestorableMillis);
    }

    /**
     * Creates and deletes a table during an outage. It must keep its items, and get its backup.
     *
     * @param end ends the outage
     */
    void deleteBeforeFirstCopy(Runnable end) {
        site.createTable();
        Table table = site.promises.tables.getLast();
        site.writer.burst(10);
        long deletedMillis = api.nowMillis();
        site.delete(table);
        api.pass(LONG_OUTAGE);
        if (api.statusOf(table.name()).isEmpty()) {
            throw new BrokenPromise(
                    Property.DURABILITY, table.name() + " is gone before the archive has it");
        }
        end.run();
        site.awaitSystemBackup(table, deletedMillis);
    }
}
