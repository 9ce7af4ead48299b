package dev.stator.router.transactions;

import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.tables.SampleTables;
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
