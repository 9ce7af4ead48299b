package dev.stator.server.accounts;

import dev.stator.api.rules.Arns;
import dev.stator.api.shapes.Tag;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.SecondaryIndex;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.archive.Backup;
import dev.stator.protocol.streams.StreamName;
import dev.stator.router.consumertable.Mapping;
import dev.stator.router.consumertable.StoredMapping;
import dev.stator.router.operations.mappings.MappingRequest;
import dev.stator.router.operations.mappings.SettingsChange;
import dev.stator.storagenode.partition.ExpiryClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/** What an account had in one region when a test saved it. */
record SavedState(
        List<SavedTable> tables, List<StoredMapping> triggers, Optional<ExpiryClock> clock) {
    private static final int TRIGGER_BYTES = 2 << 10;

    /**
     * Copies an account. It refuses one that has something which it cannot copy.
     *
     * @param spend is told the memory that the copy takes, and may throw
     */
    static SavedState of(RegionalAccount account, LongConsumer spend) throws InterruptedException {
        List<TableDescriptor> described = account.tables();
        List<StoredMapping> triggers =
                account.triggers().stream().filter(trigger -> !trigger.isDeleting()).toList();
        Optional<Backup> backup = account.anyBackup();
        if (backup.isPresent()) {
            throw cannotHold("backups, such as that of table " + backup.get().table().name());
        }
        described.forEach(SavedState::check);
        for (StoredMapping trigger : triggers) {
            Optional<StreamName> stream = Optional.of(trigger.mapping().stream());
            if (described.stream().map(SavedTable::enabledStreamOf).noneMatch(stream::equals)) {
                throw cannotHold("a trigger on a disabled stream: " + trigger.mapping().uuid());
            }
            spend.accept(TRIGGER_BYTES + trigger.mapping().settings().toString().length());
        }
        List<SavedTable> tables = new ArrayList<>();
        for (TableDescriptor table : described) {
            tables.add(SavedTable.of(account, table, spend));
        }
        return new SavedState(tables, triggers, account.region().clocks().ofAccount(account.id()));
    }

    private static void check(TableDescriptor table) {
        if (table.settings().global() != null) {
            throw cannotHold("a global table: " + table.name());
        }
        if (table.status() != TableStatus.ACTIVE
                || table.isBeingFilled()
                || !table.schema().globalIndexes().stream()
                        .allMatch(index -> index.state().equals(SecondaryIndex.State.ACTIVE))) {
            throw new ApiException(
                    new ApiError.ResourceInUse(
                            "Table %s is changing. Wait until it and its indexes are ACTIVE."
                                    .formatted(table.name())));
        }
    }

    private static ApiException cannotHold(String what) {
        return ApiException.validation("A saved state cannot hold " + what);
    }

    /** Fills an account that has nothing. */
    void restore(RegionalAccount account) throws InterruptedException {
        account.region().clocks().set(account.id(), clock);
        for (SavedTable table : tables) {
            table.restore(account);
        }
        for (StoredMapping trigger : triggers) {
            account.router().call(creationOf(trigger));
        }
        Wait wait = new Wait();
        while (!triggers.isEmpty()
                && account.triggers().stream()
                        .anyMatch(trigger -> trigger.state() == StoredMapping.State.CREATING)) {
            wait.pause("the triggers");
        }
    }

    /** A trigger begins at the end of its stream, because it has had the restored items before. */
    private static MappingRequest.Create creationOf(StoredMapping trigger) {
        Mapping mapping = trigger.mapping();
        StreamName stream = mapping.stream();
        String tableArn = Arns.arn(mapping.region(), mapping.accountId(), stream.tableName());
        return new MappingRequest.Create(
                mapping.uuid(),
                tableArn + "/stream/" + stream.label(),
                Optional.of(Mapping.StartingPosition.LATEST),
                SettingsChange.to(mapping.settings()),
                trigger.tags().entrySet().stream()
                        .map(tag -> new Tag(tag.getKey(), tag.getValue()))
                        .toList());
    }
}
