package dev.stator.protocol.tables;

import dev.stator.generator.Tag;
import dev.stator.model.table.BillingMode;
import dev.stator.model.table.IndexProjection;
import dev.stator.model.table.Insights;
import dev.stator.model.table.ProvisionedThroughput;
import dev.stator.model.table.ScalarType;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.StreamViewType;
import dev.stator.model.table.TableClass;
import dev.stator.model.table.ThroughputLimits;
import dev.stator.model.table.VectorSchema;
import dev.stator.protocol.encoding.FeatureLevel;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/** A change of a table. A request changes one kind of setting at a time. */
public sealed interface TableChange {

    /**
     * Mode and throughput, of the table and of its global secondary indexes.
     *
     * @param limits a member of -1 removes that limit
     * @param indexes what is wanted of indexes, by their names
     */
    @Tag(value = 1, since = FeatureLevel.FIRST)
    record Capacity(
            Optional<BillingMode> mode,
            Optional<ProvisionedThroughput> throughput,
            Optional<ThroughputLimits> limits,
            SequencedMap<String, ProvisionedThroughput> indexes)
            implements ThroughputChange {}

    /**
     * Raises the warm throughput. Zero units keep the current value.
     *
     * @param indexes the new values by index name
     */
    @Tag(value = 7, since = FeatureLevel.FIRST)
    record WarmCapacity(
            ProvisionedThroughput table, SequencedMap<String, ProvisionedThroughput> indexes)
            implements TableChange {}

    /**
     * Limits of on-demand indexes, by the names of the indexes.
     *
     * @param indexes a member of -1 removes that limit
     */
    @Tag(value = 8, since = FeatureLevel.FIRST)
    record IndexLimits(SequencedMap<String, ThroughputLimits> indexes)
            implements ThroughputChange {}

    @Tag(value = 2, since = FeatureLevel.FIRST)
    record DeletionProtection(boolean enabled) implements Immediate {}

    @Tag(value = 31, since = FeatureLevel.GLOBAL_TABLES)
    record DisassociationProtection(boolean enabled) implements Immediate {}

    @Tag(value = 3, since = FeatureLevel.FIRST)
    record StorageClass(TableClass tableClass) implements TableChange {}

    /**
     * Enables a stream, or disables the current one.
     *
     * @param viewType empty to disable it
     */
    @Tag(value = 11, since = FeatureLevel.STREAMS)
    record StreamSetting(Optional<StreamViewType> viewType) implements TableChange {}

    /**
     * Enables or disables time to live.
     *
     * @param attributeName the attribute with the expiry time
     */
    @Tag(value = 12, since = FeatureLevel.STREAMS)
    record ExpirySetting(boolean enabled, String attributeName) implements TableChange {}

    /**
     * Enables Contributor Insights, or disables it if there is no mode.
     *
     * @param indexName of a global index, or {@link Insights#OF_TABLE}
     */
    @Tag(value = 30, since = FeatureLevel.THROTTLING)
    record InsightsSetting(String indexName, Optional<Insights.Mode> mode) implements Immediate {}

    /**
     * Another key for the encryption at rest.
     *
     * @param keyArn empty for the service's own
     * @param isNamedByArn whether the request gave the ARN, rather than an alias or no key
     */
    @Tag(value = 10, since = FeatureLevel.FIRST)
    record EncryptionKey(Optional<String> keyArn, boolean isNamedByArn) implements TableChange {}

    /**
     * @param definitions the types of the attributes that are keys of the index
     */
    @Tag(value = 4, since = FeatureLevel.FIRST)
    record AddIndex(SecondaryIndex.Global index, SequencedMap<String, ScalarType> definitions)
            implements IndexChange {}

    @Tag(value = 5, since = FeatureLevel.FIRST)
    record DropIndex(String indexName) implements IndexChange {}

    @Tag(value = 32, since = FeatureLevel.VECTOR_INDEXES)
    record AddVectorIndex(String indexName, IndexProjection projection, VectorSchema vector)
            implements IndexChange {}

    @Tag(value = 33, since = FeatureLevel.VECTOR_INDEXES)
    record DropVectorIndex(String indexName) implements IndexChange {}

    /** An index is created or dropped, and the mode or the throughput of others changes with it. */
    @Tag(value = 9, since = FeatureLevel.FIRST)
    record IndexAndMore(IndexChange index, ThroughputChange more) implements TableChange {}

    /**
     * A setting that is in effect once it is committed, whatever else is changing about the table.
     */
    sealed interface Immediate extends TableChange {}

    /** Creates or drops an index while the table is in use, one at a time. */
    sealed interface IndexChange extends TableChange {}

    /** A change of throughput, which may accompany an {@link IndexChange}. */
    sealed interface ThroughputChange extends TableChange {}

    /** Sets tags and removes tags; a table has fifty at most. */
    @Tag(value = 6, since = FeatureLevel.FIRST)
    record Tags(SequencedMap<String, String> set, List<String> removed) implements Immediate {}
}
