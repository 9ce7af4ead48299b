package dev.stator.model.table;

import dev.stator.generator.Withers;
import java.util.List;
import java.util.Optional;

/** An index of a table. */
public sealed interface SecondaryIndex {
    String name();

    IndexKeySchema keySchema();

    IndexProjection projection();

    /** Returns empty unless it is a vector index. */
    default Optional<VectorSchema> vector() {
        return Optional.empty();
    }

    /** Returns the attributes whose types the index needs in AttributeDefinitions. */
    default List<KeyAttribute> definedAttributes() {
        return vector().map(VectorSchema::searchAttributes).orElseGet(keySchema()::attributes);
    }

    /**
     * A local index. It is stored in its table's partitions, and can only be created with the
     * table.
     */
    record Local(String name, IndexKeySchema keySchema, IndexProjection projection)
            implements SecondaryIndex {}

    /**
     * A global index, with partitions and throughput of its own.
     *
     * @param state the status, and whether items that were there before are still being added
     */
    @Withers
    record Global(
            String name,
            IndexKeySchema keySchema,
            IndexProjection projection,
            State state,
            Throughput throughput,
            Placement placement,
            Optional<VectorSchema> vector)
            implements SecondaryIndex, SecondaryIndexGlobalWithers {

        /** An index that is wanted but has no partitions yet. */
        public Global(
                String name,
                IndexKeySchema keySchema,
                IndexProjection projection,
                State state,
                Throughput throughput) {
            this(name, keySchema, projection, state, throughput, Placement.NONE, Optional.empty());
        }

        /** Returns a vector index that has no partitions yet. */
        public static Global ofVectors(
                String name, KeySchema tableKey, IndexProjection projection, VectorSchema vector) {
            Throughput onDemand =
                    new Throughput(
                            ProvisionedThroughput.NONE,
                            ThroughputChanges.NONE,
                            ThroughputLimits.NONE,
                            Throughput.WARM_ON_DEMAND);
            return new Global(
                    name,
                    vector.indexKey(tableKey),
                    projection,
                    State.ACTIVE,
                    onDemand,
                    Placement.NONE,
                    Optional.of(vector));
        }
    }

    /**
     * Where the entries of a global secondary index are.
     *
     * @param id its identity, from the same numbers as those of tables and never used again: an
     *     index is routed to, and stored, like a table
     * @param partitions in the order of their ranges of index keys, which cover all of them
     */
    record Placement(TableId id, List<PartitionDescriptor> partitions) {
        /** The placement of an index that has no partitions yet. */
        public static final Placement NONE = new Placement(TableId.NONE, List.of());

        public Placement {
            partitions = List.copyOf(partitions);
        }
    }

    /** The state of a global secondary index. */
    record State(IndexStatus status, boolean backfilling) {
        public static final State ACTIVE = new State(IndexStatus.ACTIVE, false);
    }
}
