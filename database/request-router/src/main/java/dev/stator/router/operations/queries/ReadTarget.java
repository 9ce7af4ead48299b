package dev.stator.router.operations.queries;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.rules.Refusal;
import dev.stator.api.shapes.RangeRead;
import dev.stator.api.shapes.Select;
import dev.stator.model.Item;
import dev.stator.model.error.ApiException;
import dev.stator.model.error.Messages;
import dev.stator.model.expression.Condition;
import dev.stator.model.expression.DocumentPath;
import dev.stator.model.expression.KeyAttributes;
import dev.stator.model.expression.KeyCondition;
import dev.stator.model.expression.Projection;
import dev.stator.model.expression.UnboundKeyCondition;
import dev.stator.model.key.KeyRange;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.IndexEntries;
import dev.stator.model.table.IndexStatus;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedSet;

/** What a Query or Scan reads: a table, or one of its indexes. */
public final class ReadTarget {
    private final TableDescriptor table;
    private final Optional<SecondaryIndex> index;
    private final Optional<IndexEntries> entries;
    private final KeyAttributes key;

    private ReadTarget(TableDescriptor table, Optional<SecondaryIndex> index) {
        this.table = table;
        this.index = index;
        entries = index.map(present -> new IndexEntries(table.key(), present));
        key =
                index.map(present -> KeyAttributes.of(present.keySchema()))
                        .orElseGet(() -> KeyAttributes.of(table.key()));
    }

    /** Finds the index that a read names, if it names one. */
    public static ReadTarget of(TableDescriptor table, RangeRead read, Operation operation) {
        if (read.indexName().isEmpty()) {
            return new ReadTarget(table, Optional.empty());
        }
        String name = read.indexName().get();
        SecondaryIndex index =
                table.schema()
                        .index(name)
                        .orElseThrow(() -> ApiException.validation(Messages.noSuchIndex(name)));
        if (index.vector().isPresent()) {
            throw ApiException.validation(
                    operation == Operation.QUERY
                            ? "Query operation not supported on this index type."
                            : "Scan operation not supported on this index type");
        }
        if (index instanceof SecondaryIndex.Global global) {
            if (read.consistentRead()) {
                throw ApiException.validation(Messages.NO_STRONG_READS_OF_GLOBAL_INDEX);
            }
            if (global.state().status() == IndexStatus.CREATING) {
                throw ApiException.validation(Messages.indexBackfilling(name));
            }
            if (global.state().status() == IndexStatus.DELETING) {
                throw ApiException.validation(Messages.noSuchIndex(name));
            }
        }
        return new ReadTarget(table, Optional.of(index));
    }

    public TableDescriptor table() {
        return table;
    }

    public Optional<SecondaryIndex> index() {
        return index;
    }

    public Optional<IndexEntries> entries() {
        return entries;
    }

    /** Returns the id by which requests are routed: the table's, or the global index's. */
    TableId routedId() {
        return index.isPresent() && index.get() instanceof SecondaryIndex.Global global
                ? global.placement().id()
                : table.id();
    }

    boolean isGlobalIndex() {
        return index.isPresent() && index.get() instanceof SecondaryIndex.Global;
    }

    /** Returns the key attributes of the table or index. */
    public KeyAttributes key() {
        return key;
    }

    /** Resolves a key condition against the key schema. */
    public KeyCondition bind(UnboundKeyCondition condition) {
        return index.map(present -> condition.bindToIndex(present.name(), key))
                .orElseGet(() -> condition.bindTo(key));
    }

    /** The attributes of a key with which a page begins or ends. */
    List<String> startKeyNames() {
        return entries.map(IndexEntries::keyNames).orElseGet(() -> table.key().names());
    }

    /**
     * Returns the placement key in the table or index, for a key with the {@link #startKeyNames}.
     */
    PlacementKey placementOf(Item startKey) {
        return entries.map(present ->
                        present.of(startKey)
                                .orElseThrow(() ->
                                        ApiException.validation(Messages.INVALID_STARTING_KEY))
                                .key())
                .orElseGet(() -> table.key().placementKey(startKey));
    }

    /** Whether no item follows a key in a range, so that no page can begin after it. */
    public boolean isLast(KeyRange range, Item key, boolean forward) {
        if (index.isPresent()) {
            return false; // Several entries may have the same key.
        }
        KeyRange ofKey = table.key().rangeOf(key);
        return forward ? Objects.equals(range.to(), ofKey.to()) : range.from().equals(ofKey.from());
    }

    /** Refuses ALL_ATTRIBUTES on a global index that does not project them all. */
    void checkAllAttributes(RangeRead read) {
        if (isGlobalIndex()
                && read.selects(Select.ALL_ATTRIBUTES)
                && !entries.orElseThrow().projectsAll()) {
            throw Refusal.invalid(
                    "Select type ALL_ATTRIBUTES is not supported for global secondary index "
                            + index.orElseThrow().name()
                            + " because its projection type is not ALL");
        }
    }

    /**
     * Refuses a filter on attributes that the index does not project. This includes a local index,
     * even if it fetches whole items. The error lists each occurrence in the filter, in order. A
     * scan is not refused: its filter sees the attributes as missing (both observed in October
     * 2026).
     */
    void checkFiltered(Optional<Condition> filter) {
        if (entries.isEmpty() || filter.isEmpty()) {
            return;
        }
        List<String> missing = new ArrayList<>();
        filter.get()
                .forEachPath(path -> {
                    if (!entries.get().projects(path.attribute())) {
                        missing.add(path.attribute());
                    }
                });
        if (!missing.isEmpty()) {
            throw missingInFilter(missing);
        }
    }

    public ApiException missingInFilter(Collection<String> missing) {
        return Refusal.invalid(
                "Secondary index "
                        + index.orElseThrow().name()
                        + " does not project one or more filter attributes: "
                        + missing);
    }

    /** Refuses attributes that a global index does not have. */
    public void checkProjected(Optional<Projection> projection) {
        if (!isGlobalIndex() || projection.isEmpty()) {
            return;
        }
        SequencedSet<String> missing = new LinkedHashSet<>();
        for (DocumentPath path : projection.get().paths()) {
            if (!entries.orElseThrow().projects(path.attribute())) {
                missing.add(path.attribute());
            }
        }
        if (!missing.isEmpty()) {
            throw Refusal.invalid(
                    "Global secondary index "
                            + index.orElseThrow().name()
                            + " does not project "
                            + missing);
        }
    }
}
