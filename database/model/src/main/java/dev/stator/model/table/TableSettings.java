package dev.stator.model.table;

import dev.stator.generator.Withers;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What can be set for a table and changed later.
 *
 * @param stream null where the table never had a stream
 * @param timeToLive null where it was never set
 * @param recovery null where point-in-time recovery is disabled
 * @param restore null unless a restore is filling the table
 * @param restored null unless a restore has filled the table
 * @param global null unless the table has replicas in other regions
 * @param insights by the name of the global index, or {@link Insights#OF_TABLE}
 */
@Withers
public record TableSettings(
        Billing billing,
        Storage storage,
        @Nullable Stream stream,
        @Nullable TimeToLive timeToLive,
        boolean deletionProtection,
        SequencedMap<String, String> tags,
        @Nullable PointInTimeRecovery recovery,
        @Nullable Restore restore,
        @Nullable Restored restored,
        @Nullable GlobalTable global,
        GlobalTable.FormerReplicas former,
        SequencedMap<String, Insights> insights,
        PolicyRevisions policies)
        implements TableSettingsWithers {
    public TableSettings {
        tags = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(tags));
        insights = Collections.unmodifiableSortedMap(new TreeMap<>(insights));
    }

    /** Returns the default settings, with the given billing. */
    public static TableSettings of(Billing billing) {
        return new TableSettings(
                billing,
                new Storage(null, null, Encryption.NONE),
                null,
                null,
                false,
                new LinkedHashMap<>(),
                null,
                null,
                null,
                null,
                GlobalTable.FormerReplicas.NONE,
                new LinkedHashMap<>(),
                PolicyRevisions.NONE);
    }

    /**
     * Mode and throughput.
     *
     * @param onDemandSinceMillis when it was last set to on-demand; null if never, and then
     *     DescribeTable has no BillingModeSummary
     */
    public record Billing(
            BillingMode mode, Throughput throughput, @Nullable Long onDemandSinceMillis) {
        public static Billing onDemand(long nowMillis) {
            return new Billing(BillingMode.PAY_PER_REQUEST, Throughput.onDemand(), nowMillis);
        }

        public static Billing provisioned(long readUnits, long writeUnits) {
            return new Billing(
                    BillingMode.PROVISIONED, Throughput.provisioned(readUnits, writeUnits), null);
        }
    }

    /**
     * How the data is kept.
     *
     * @param tableClass null where no request has named one: it is STANDARD then, and DescribeTable
     *     omits it
     * @param classChangedAtMillis null if never changed
     */
    public record Storage(
            @Nullable TableClass tableClass,
            @Nullable Long classChangedAtMillis,
            Encryption encryption) {

        /** Whether the data is kept as in a table of this class. */
        public boolean isOf(TableClass other) {
            return (tableClass == null ? TableClass.STANDARD : tableClass) == other;
        }

        public Storage withEncryption(Encryption changed) {
            return new Storage(tableClass, classChangedAtMillis, changed);
        }
    }

    /**
     * The stream of a table.
     *
     * @param enabled false once it was disabled
     * @param label the last part of the latest stream ARN
     */
    public record Stream(boolean enabled, StreamViewType viewType, String label) {}

    /**
     * When items expire.
     *
     * @param attributeName holds the time, in seconds since 1970
     * @param enabled false once it was disabled
     * @param changedAtMillis when it was last enabled or disabled; zero in a replica that was
     *     created with it
     */
    public record TimeToLive(boolean enabled, String attributeName, long changedAtMillis) {}

    /** The restore that has filled a table, and when it ended. */
    public record Restored(Restore restore, long endedMillis) {}

    /**
     * @param changed null to disable
     */
    public TableSettings withInsights(String indexName, @Nullable Insights changed) {
        SequencedMap<String, Insights> all = new TreeMap<>(insights);
        all.compute(indexName, (_, _) -> changed);
        return withInsights(all);
    }

    /**
     * Returns the settings after the restore has filled the table. Point-in-time recovery begins
     * now, since earlier points in time have only a part of the items.
     */
    public TableSettings restoredAt(long nowMillis) {
        return withRecovery(
                        recovery == null
                                ? null
                                : new PointInTimeRecovery(recovery.periodDays(), nowMillis))
                .withRestore(null)
                .withRestored(new Restored(Objects.requireNonNull(restore), nowMillis));
    }
}
