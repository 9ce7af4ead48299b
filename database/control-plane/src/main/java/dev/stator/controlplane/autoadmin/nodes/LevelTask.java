package dev.stator.controlplane.autoadmin.nodes;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.context.AdminHost;
import dev.stator.controlplane.autoadmin.records.ChangeQueue;
import dev.stator.controlplane.autoadmin.records.ClusterRecords;
import dev.stator.controlplane.autoadmin.records.Commit;
import dev.stator.controlplane.autoadmin.records.TableRecords.Trait;
import java.util.stream.Stream;

/**
 * Raises the cluster's feature level if every node offers a higher one and no rollout holds it, and
 * tells the host which level is in force. It runs in the queue of changes, so it sees every hold
 * whose table has been created.
 */
final class LevelTask implements ChangeQueue.Task {
    private final AdminContext context;
    private final ClusterRecords records;
    private final AdminHost host;
    private final Runnable whenEnded;

    LevelTask(AdminContext context, Runnable whenEnded) {
        this.whenEnded = whenEnded;
        this.context = context;
        this.records = context.records();
        this.host = context.host();
    }

    @Override
    public void start() {
        int offered = host.offeredLevel();
        if (mayRaise(context, offered)) {
            records.raise(
                    records.clusterLevel().raisedTo(offered, afterAllShardsMillis()),
                    this::written);
        } else {
            end();
        }
    }

    static boolean mayRaise(AdminContext context, int offered) {
        return offered > context.records().level()
                && context.tables().with(Trait.HOLDS_LEVEL).isEmpty();
    }

    /**
     * Returns the current time, or a later one if a faster clock has dated a stream shard ahead.
     */
    private long afterAllShardsMillis() {
        return Stream.concat(
                        context.tables().with(Trait.STREAMS).values().stream(),
                        context.tables().dropped().stream())
                .flatMap(record -> record.streams().stream())
                .mapToLong(stream -> stream.lastOpenedAtMillis() + 1)
                .reduce(context.wallMillis(), Math::max);
    }

    private void written(Commit commit) {
        if (commit == Commit.CONFLICT) {
            context.reload(commit, this::start);
        } else {
            end();
        }
    }

    private void end() {
        host.levelInForce(records.level());
        whenEnded.run();
        context.changeQueue().finished();
    }
}
