package dev.stator.server.roles.node;

import dev.stator.controlplane.memds.MemDs;
import dev.stator.protocol.scrub.ScrubReport;
import dev.stator.server.roles.runtime.ControlRunner;
import dev.stator.server.roles.runtime.NodePlan;
import dev.stator.server.roles.runtime.ReplicaWalk;
import dev.stator.server.roles.runtime.ShardRunner;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.LongStream;

/** Asks the roles of a running node for their state. It blocks, so no event loop may call it. */
final class StatusQuery {

    private static final long STATUS_MILLIS_MAX = 2_000;

    private final NodePlan plan;
    private final List<ShardRunner> shards;
    private final ControlRunner control;
    private final NodeStorage storage;
    private final boolean hasReplacedDisk;

    StatusQuery(
            NodePlan plan,
            List<ShardRunner> shards,
            ControlRunner control,
            NodeStorage storage,
            boolean hasReplacedDisk) {
        this.plan = plan;
        this.shards = shards;
        this.control = control;
        this.storage = storage;
        this.hasReplacedDisk = hasReplacedDisk;
    }

    /** Returns the status, or empty if a role does not answer in time. */
    Optional<NodeStatus> status() {
        CompletableFuture<Long> lookups = control.readMemDs(MemDs::lookups);
        List<ReplicaWalk<ReplicaStatus>> walks = shards.stream().map(ShardRunner::status).toList();
        try {
            List<ReplicaStatus> replicas = new ArrayList<>();
            for (ReplicaWalk<ReplicaStatus> shard : walks) {
                replicas.addAll(shard.await(STATUS_MILLIS_MAX));
            }
            return Optional.of(
                    new NodeStatus(
                            plan.name(),
                            replicas,
                            lookups.get(STATUS_MILLIS_MAX, TimeUnit.MILLISECONDS),
                            storage.changes().status(),
                            storage.backlog().sizeBytes(),
                            shards.stream().mapToLong(ShardRunner::snapshotBytes).sum(),
                            new NodeStatus.MemberStatus(
                                    plan.self(),
                                    control.usage(),
                                    control.changes(),
                                    hasReplacedDisk)));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } catch (ExecutionException | TimeoutException e) {
            return Optional.empty();
        }
    }

    /** Returns the scrubs of all replicas, or empty if a shard does not answer in time. */
    Optional<List<ScrubReport>> scrubs() {
        try {
            List<ScrubReport> reports = new ArrayList<>();
            for (var shard : shards.stream().map(ShardRunner::scrubs).toList()) {
                reports.addAll(shard.await(STATUS_MILLIS_MAX));
            }
            return Optional.of(reports);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } catch (ExecutionException | TimeoutException e) {
            return Optional.empty();
        }
    }

    /** Returns what was read from MemDS, or empty if it does not answer in time. */
    <T> Optional<T> readMemDs(Function<MemDs, T> read) {
        return control.readMemDs(read.andThen(Optional::of))
                .completeOnTimeout(Optional.empty(), STATUS_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .join();
    }

    /** Returns the highest group id in the WAL, among the replicas, and in MemDS. */
    OptionalLong lastGroup() {
        Optional<NodeStatus> status = status();
        Optional<Long> known = readMemDs(MemDs::lastGroup);
        if (status.isEmpty() || known.isEmpty()) {
            return OptionalLong.empty();
        }
        LongStream own = status.get().replicas().stream().mapToLong(r -> r.group().value());
        return LongStream.concat(LongStream.of(storage.lastGroup(), known.get()), own).max();
    }
}
