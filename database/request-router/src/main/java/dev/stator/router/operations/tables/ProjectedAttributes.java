package dev.stator.router.operations.tables;

import dev.stator.api.rules.Refusal;
import dev.stator.model.table.IndexProjection;
import dev.stator.model.table.IndexStatus;
import dev.stator.model.table.ProjectionType;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableSchema;
import dev.stator.model.table.VectorSchema;
import dev.stator.protocol.tables.TableChange;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Counts the attributes that one index adds to the limit of its table (API reference, Projection,
 * and CreateTable: VectorIndexes). Only the projection type INCLUDE counts.
 *
 * <p>The limit holds for new tables and new indexes. A stored table may exceed it, and is restored
 * and replicated as it is.
 */
record ProjectedAttributes(String indexName, int count) {
    private static final int PER_TABLE_MAX = 100;

    /** Returns nothing unless the change adds an index that counts. */
    static Optional<ProjectedAttributes> addedBy(TableChange change) {
        Optional<ProjectedAttributes> added =
                switch (change) {
                    case TableChange.AddIndex add -> Optional.of(of(add.index()));
                    case TableChange.AddVectorIndex(var name, var projection, var vector) ->
                            Optional.of(of(name, projection, Optional.of(vector)));
                    case TableChange.IndexAndMore(var index, var _) -> addedBy(index);
                    default -> Optional.empty();
                };
        return added.filter(each -> each.count > 0);
    }

    private static ProjectedAttributes of(SecondaryIndex index) {
        return of(index.name(), index.projection(), index.vector());
    }

    private static ProjectedAttributes of(
            String name, IndexProjection projection, Optional<VectorSchema> vector) {
        int count =
                projection.nonKeyAttributes().size()
                        + vector.map(ProjectedAttributes::vectorAndFilters).orElse(0);
        return new ProjectedAttributes(
                name, projection.type() == ProjectionType.INCLUDE ? count : 0);
    }

    private static int vectorAndFilters(VectorSchema vector) {
        return 1 + (int) vector.searchSchema().stream().filter(each -> !each.isHash()).count();
    }

    private static Stream<ProjectedAttributes> in(TableSchema schema) {
        return Stream.<SecondaryIndex>concat(
                        schema.localIndexes().stream(),
                        schema.globalIndexes().stream()
                                .filter(index -> index.state().status() != IndexStatus.DELETING))
                .map(ProjectedAttributes::of);
    }

    /** Checks a new table. */
    static void check(TableSchema schema) {
        checkTotal(in(schema));
    }

    /** Checks that this index fits into a table. One whose name is taken is refused later. */
    void checkAddedTo(TableSchema schema) {
        if (schema.index(indexName).isEmpty()) {
            checkTotal(Stream.concat(in(schema), Stream.of(this)));
        }
    }

    private static void checkTotal(Stream<ProjectedAttributes> indexes) {
        if (indexes.mapToInt(ProjectedAttributes::count).sum() > PER_TABLE_MAX) {
            throw Refusal.invalid(
                    "The total number of NonKeyAttributes over all indexes exceeds the per-table limit of "
                            + PER_TABLE_MAX);
        }
    }
}
