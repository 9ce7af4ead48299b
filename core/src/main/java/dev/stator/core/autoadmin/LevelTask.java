package dev.stator.core.autoadmin;

import java.util.stream.Stream;

/**
 * Raises the feature level of the cluster where every node offers a higher one, and tells the host
 * which one is in force.
 */
final class LevelTask implements TaskQueue.Task {
    private final AdminContext context;
    private final ClusterRecords records;
    private final AdminHost host;

    LevelTask(AdminContext context) {
        this.context = context;
        this.records = context.records();
        this.host = context.host();
    }

    @Override
    public void start() {
        int offered = host.offeredLevel();
        if (offered > records.level()) {
            records.raise(
                    records.clusterLevel().raisedTo(offered, afterAllShardsMillis()),
                    this::written);
        } else {
            end();
        }
    }

    /**
     * Returns the present time, or a later one where another clock has dated a shard ahead of it.
     */
    private long afterAllShardsMillis() {
        return Stream.concat(context.tables().all().stream(), context.tables().dropped().stream())
                .flatMap(record -> record.streams().stream())
                .mapToLong(stream -> stream.lastOpenedAtMillis() + 1)
                .reduce(context.wallMillis(), Math::max);
    }

    private void written(Commit commit) {
        if (commit == Commit.CONFLICT) {
            context.reload(this::start);
        } else {
            end();
        }
    }

    private void end() {
        host.levelInForce(records.level());
        context.tasks().finished();
    }
}
