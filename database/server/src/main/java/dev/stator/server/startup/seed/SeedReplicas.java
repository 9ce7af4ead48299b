package dev.stator.server.startup.seed;

import dev.stator.api.shapes.TableDescription;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.TableSettings;
import dev.stator.model.table.TableStatus;
import dev.stator.router.operations.ApiRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Creates the replicas of loaded tables: for all tables in parallel, and one replica at a time for
 * each. It keeps the replicas that an interrupted start has created.
 *
 * @param regions the server's regions; the first has the tables
 */
record SeedReplicas(SequencedMap<String, LocalCalls> regions, Consumer<String> report) {
    private static final long POLL_MILLIS = 20;

    /** The start fails if no replica becomes active for this long. */
    private static final long WAIT_MINUTES_MAX = 10;

    private record PendingReplica(TableDefinition table, ReplicaDefinition replica) {}

    /** Creates the replicas, and waits until they are active and so have all items. */
    void create(List<TableDefinition> tables) throws InterruptedException, SeedException {
        List<PendingReplica> remaining = new ArrayList<>();
        tables.forEach(table ->
                table.replicas().forEach(it -> remaining.add(new PendingReplica(table, it))));
        long progressNanos = System.nanoTime();
        while (!remaining.isEmpty()) {
            String busyTable = "";
            for (PendingReplica pending : List.copyOf(remaining)) {
                if (!pending.table.name().equals(busyTable) && advance(pending)) {
                    remaining.remove(pending);
                    progressNanos = System.nanoTime();
                } else {
                    busyTable = pending.table.name();
                }
            }
            if (System.nanoTime() - progressNanos > TimeUnit.MINUTES.toNanos(WAIT_MINUTES_MAX)) {
                throw new SeedException(
                        "%s: a replica is not active after %d minutes"
                                .formatted(busyTable, WAIT_MINUTES_MAX));
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    /** Takes the next step that needs no waiting, and returns whether it was the last. */
    private boolean advance(PendingReplica pending) throws InterruptedException {
        String name = pending.table.name();
        String region = pending.replica.region();
        LocalCalls first = regions.firstEntry().getValue();
        LocalCalls other = Objects.requireNonNull(regions.get(region));
        String step = "the replica in ";
        try {
            Optional<TableDescription> source = first.describe(name);
            if (source.flatMap(SeedReplicas::globalOf)
                    .flatMap(it -> it.replicaIn(region))
                    .isEmpty()) {
                first.call(pending.replica.creation(name));
                return false;
            }
            Optional<TableDescription> replica = other.describe(name);
            if (!isActive(source) || !isActive(replica)) {
                return false;
            }
            step = "a setting of the replica in ";
            for (ApiRequest setting :
                    pending.replica.settings(replica.orElseThrow().tableArn().orElseThrow())) {
                other.call(setting);
            }
            report.accept(name + ": has a replica in " + region);
        } catch (ApiException e) {
            if (e.error() instanceof ApiError.ResourceInUse) {
                return false;
            }
            report.accept(
                    "%s: %s%s is left out: %s"
                            .formatted(pending.table.origin(), step, region, e.error().message()));
        }
        return true;
    }

    private static boolean isActive(Optional<TableDescription> table) {
        return table.filter(it -> it.tableStatus() == TableStatus.ACTIVE)
                .flatMap(SeedReplicas::globalOf)
                .filter(GlobalTable::areAllActive)
                .isPresent();
    }

    private static Optional<GlobalTable> globalOf(TableDescription table) {
        return table.settings().map(TableSettings::global);
    }
}
