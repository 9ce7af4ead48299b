package dev.stator.server.roles.runtime;

import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.Compatibility;
import dev.stator.protocol.scrub.ScrubOrder;
import dev.stator.replication.GroupId;
import dev.stator.replication.Member;
import dev.stator.replication.NodeId;
import dev.stator.storagenode.shard.ReplicaStatus;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;

/**
 * Answers routers that ask a node for its replicas. The shards answer between their other tasks,
 * and the last one sends the reply: a node with a shard that hangs does not answer.
 */
public record OwnReplicas(
        NodeId self,
        List<ShardRunner> shards,
        FileScrub files,
        IntSupplier featureLevel,
        ProcessMeter meter) {
    /** Returns how busy clients keep the node, from 0 to 1. */
    double clientLoad() {
        return ShardRunner.clientLoad(shards);
    }

    void describe(AdminRequest.ToEachNode request, Consumer<AdminResponse> reply) {
        switch (request) {
            case AdminRequest.DescribeScrubs(List<GroupId> groups, ScrubOrder order) -> {
                if (order.files()) {
                    files.request();
                }
                boolean isOn = featureLevel.getAsInt() >= FeatureLevel.SCRUB;
                gather(
                        shard -> shard.scrubs(groups, order),
                        all -> reply.accept(new AdminResponse.Scrubs(isOn, all, files.report())));
            }
            case AdminRequest.ToEachMonitor _ -> reply.accept(Compatibility.answerOfOlder(request));
            case AdminRequest.DescribeConsumption asked -> meter.describe(asked, reply);
            case AdminRequest.CountReplicas _ ->
                    gather(shard -> shard.status().result(), all -> reply.accept(counts(all)));
            case AdminRequest.DescribeReplicas(List<GroupId> groups) ->
                    gather(
                            shard -> shard.status(groups),
                            all ->
                                    reply.accept(
                                            new AdminResponse.Replicas(
                                                    all.stream()
                                                            .map(ReplicaStatus::report)
                                                            .toList())));
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // A failed reply is treated like a lost one.
    private <T> void gather(
            Function<ShardRunner, CompletableFuture<List<T>>> ask, Consumer<List<T>> then) {
        List<CompletableFuture<List<T>>> results = shards.stream().map(ask).toList();
        CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
                .thenRun(() ->
                        then.accept(
                                results.stream().flatMap(each -> each.join().stream()).toList()));
    }

    private AdminResponse counts(List<ReplicaStatus> replicas) {
        Member logReplica = new Member(self, Member.Role.LOG);
        int intact = 0;
        int damaged = 0;
        int leads = 0;
        for (ReplicaStatus replica : replicas) {
            switch (replica.content()) {
                case INTACT, LACKS_RECORDS -> intact++;
                case INCOMPLETE ->
                        intact += replica.configuration().all().contains(logReplica) ? 1 : 0;
                case DAMAGED, STOPPED -> damaged++;
            }
            leads += replica.serves() ? 1 : 0;
        }
        return new AdminResponse.ReplicaCounts(replicas.size(), intact, damaged, leads);
    }
}
