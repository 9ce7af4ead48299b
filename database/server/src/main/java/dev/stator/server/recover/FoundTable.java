package dev.stator.server.recover;

import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.table.TableId;
import java.util.List;
import java.util.Optional;

/**
 * A table of which the directories have a record or replicas.
 *
 * @param record is empty if they lack it; the id may then also be that of a global index
 */
record FoundTable(TableId id, Optional<TableRecord> record, List<KeySpan> keySpans) {
    /** The placeholder for the account of a table without a record. No account has this form. */
    static final String UNNAMED = "unnamed";

    String account() {
        return record.map(it -> it.table().accountId()).orElse(UNNAMED);
    }

    String name() {
        return record.map(it -> it.table().name()).orElse(Long.toString(id.value()));
    }

    @Override
    public String toString() {
        return account() + "/" + name();
    }
}
