package dev.stator.core.transactions;

import dev.stator.core.metadata.SampleTables;
import dev.stator.core.wire.AdminRequest;
import dev.stator.core.wire.AdminResponse;
import dev.stator.model.table.TableDescriptor;
import java.util.Optional;
import java.util.function.Consumer;

/** All tables are there, the ledger among them; a test answers for their partitions. */
abstract class ScriptedPort implements TransactionPort {
    @Override
    public void findTable(
            String accountId, String tableName, Consumer<Optional<TableDescriptor>> then) {
        then.accept(Optional.of(SampleTables.active(tableName, 9, 1)));
    }

    @Override
    public void callAdmin(AdminRequest request, Consumer<AdminResponse> then) {
        throw new AssertionError("the ledger is there already");
    }

    @Override
    public long wallMillis() {
        return 0;
    }
}
