package dev.stator.core.autoadmin;

import dev.stator.core.autoadmin.TableRecords.Commit;

/**
 * Raises the feature level of the cluster where every node offers a higher one, and tells the host
 * which one is in force.
 */
final class LevelTask implements TableRecords.Task {
    private final Tenure tenure;
    private final TableRecords records;
    private final AutoAdmin.Host host;

    LevelTask(Tenure tenure, AutoAdmin.Host host) {
        this.tenure = tenure;
        this.records = tenure.records();
        this.host = host;
    }

    @Override
    public void start() {
        int offered = host.offeredLevel();
        if (offered > records.level()) {
            records.raise(offered, this::written);
        } else {
            end();
        }
    }

    private void written(Commit commit) {
        if (commit == Commit.CONFLICT) {
            tenure.reload(this::start);
        } else {
            end();
        }
    }

    private void end() {
        host.levelInForce(records.level());
        records.finished();
    }

    @Override
    public void abandon() {}
}
