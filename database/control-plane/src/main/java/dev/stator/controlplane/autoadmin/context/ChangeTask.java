package dev.stator.controlplane.autoadmin.context;

import dev.stator.controlplane.autoadmin.records.ChangeQueue;
import dev.stator.controlplane.autoadmin.records.Commit;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.table.TableId;
import java.util.Optional;
import java.util.function.Function;

/** Changes a table's record on auto-admin's own behalf. After a conflict it reloads and retries. */
final class ChangeTask implements ChangeQueue.Task {
    private final AdminContext context;
    private final TableId table;
    private final Function<TableRecord, Optional<TableRecord>> change;
    private final Runnable done;

    ChangeTask(
            AdminContext context,
            TableId table,
            Function<TableRecord, Optional<TableRecord>> change,
            Runnable done) {
        this.context = context;
        this.table = table;
        this.change = change;
        this.done = done;
    }

    @Override
    public void start() {
        Optional<TableRecord> before = context.tables().find(table);
        Optional<TableRecord> after = before.flatMap(change);
        if (before.isEmpty() || after.isEmpty()) {
            end();
        } else {
            context.tables()
                    .replace(before.get(), after.get(), commit -> written(commit, after.get()));
        }
    }

    private void written(Commit commit, TableRecord record) {
        if (commit == Commit.DONE) {
            context.changed(record);
            end();
        } else {
            context.reload(commit, this::start);
        }
    }

    private void end() {
        done.run();
        context.changeQueue().finished();
    }
}
