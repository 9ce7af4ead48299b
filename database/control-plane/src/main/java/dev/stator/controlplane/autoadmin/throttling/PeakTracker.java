package dev.stator.controlplane.autoadmin.throttling;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.model.table.BillingMode;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableSettings;
import dev.stator.model.table.TableStatus;
import dev.stator.model.table.Throughput;
import dev.stator.protocol.admission.OnDemandGrowth;
import dev.stator.protocol.messages.ThrottlingMessage.Peak;
import dev.stator.protocol.throttling.ThrottlingMode;
import dev.stator.protocol.throttling.ThrottlingSetting;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Raises the warm throughput of on-demand tables and indexes after their peaks. So the table's
 * record keeps the peak, and routers learn the new capacity as they learn any change of a table.
 * Only the period of growth is lost with the term.
 */
final class PeakTracker {
    /** This many raises may wait in the queue of tasks, which the clients' changes share. */
    private static final int WRITING_MAX = 8;

    private record PeakKey(TableId tableOrIndex, Access access) {}

    private static final class TrackedPeak {
        final TableId table;
        final OnDemandGrowth growth = new OnDemandGrowth();
        boolean isWriting;

        TrackedPeak(TableId table) {
            this.table = table;
        }
    }

    private final AdminContext context;

    /** Has at most two entries for each table and index that exists. */
    private final Map<PeakKey, TrackedPeak> tracked = new LinkedHashMap<>();

    private int writing;

    PeakTracker(AdminContext context) {
        this.context = context;
    }

    void observe(Peak peak) {
        PeakKey key = new PeakKey(peak.tableOrIndex(), peak.access());
        TrackedPeak entry =
                tracked.computeIfAbsent(
                        key,
                        _ ->
                                context.tables()
                                        .tableOf(peak.tableOrIndex())
                                        .map(TrackedPeak::new)
                                        .orElse(null));
        if (entry != null) {
            entry.growth.observe(peak.unitsPerSecond());
        }
    }

    /** Queues the raises that are due, and forgets the entries that have stopped growing. */
    void advance() {
        tracked.entrySet()
                .removeIf(entry ->
                        !entry.getValue().isWriting && !advance(entry.getKey(), entry.getValue()));
    }

    /** Returns whether the entry is still needed. */
    private boolean advance(PeakKey key, TrackedPeak entry) {
        TableDescriptor table =
                context.tables()
                        .find(entry.table)
                        .map(TableRecord::table)
                        .filter(this::grows)
                        .orElse(null);
        Throughput throughput =
                table == null ? null : throughputOf(table, key.tableOrIndex).orElse(null);
        if (table == null || throughput == null) {
            return false;
        }
        ThrottlingSetting setting = context.throttling().setting();
        long current = throughput.warm().units(key.access);
        long quota = setting.quotasOf(table.accountId()).table().units(key.access);
        long periodNanos = TimeUnit.SECONDS.toNanos(setting.doublingSeconds());
        long capacity = entry.growth.capacity(current, quota, periodNanos, context.nowNanos());
        if (capacity > current && writing < WRITING_MAX) {
            raise(key, entry, capacity);
        }
        return !entry.growth.isAtRest(current, quota, periodNanos, context.nowNanos());
    }

    private boolean grows(TableDescriptor table) {
        return table.settings().billing().mode() == BillingMode.PAY_PER_REQUEST
                && table.status() != TableStatus.DELETING
                && context.throttling().modeOf(table) != ThrottlingMode.OFF;
    }

    private void raise(PeakKey key, TrackedPeak entry, long capacity) {
        entry.isWriting = true;
        writing++;
        context.change(
                entry.table,
                record ->
                        Optional.of(record.table())
                                .filter(this::grows)
                                .map(table -> record.changed(warmed(table, key, capacity))),
                () -> {
                    entry.isWriting = false;
                    writing--;
                });
    }

    private static Optional<Throughput> throughputOf(TableDescriptor table, TableId tableOrIndex) {
        return table.id().equals(tableOrIndex)
                ? Optional.of(table.settings().billing().throughput())
                : table.schema().globalIndexes().stream()
                        .filter(index -> index.placement().id().equals(tableOrIndex))
                        .map(SecondaryIndex.Global::throughput)
                        .findFirst();
    }

    private static TableDescriptor warmed(TableDescriptor table, PeakKey key, long capacity) {
        if (table.id().equals(key.tableOrIndex)) {
            TableSettings.Billing billing = table.settings().billing();
            Throughput warmer = billing.throughput().warmedTo(key.access, capacity);
            return table.withSettings(
                    table.settings()
                            .withBilling(
                                    new TableSettings.Billing(
                                            billing.mode(),
                                            warmer,
                                            billing.onDemandSinceMillis())));
        }
        List<SecondaryIndex.Global> indexes =
                table.schema().globalIndexes().stream()
                        .map(index ->
                                index.placement().id().equals(key.tableOrIndex)
                                        ? index.withThroughput(
                                                index.throughput().warmedTo(key.access, capacity))
                                        : index)
                        .toList();
        return table.withSchema(table.schema().withGlobalIndexes(indexes));
    }
}
