package dev.stator.router.operations.context;

import dev.stator.api.catalogue.IamAction;
import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.capacity.PageUnits;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.throttling.Quotas;
import dev.stator.replication.GroupId;
import dev.stator.router.operations.context.OperationContext.NodeAnswer;
import dev.stator.router.operations.context.OperationContext.Outcome;
import dev.stator.router.operations.context.OperationContext.RangeOutcome;
import dev.stator.router.transactions.ReadOutcome;
import dev.stator.router.transactions.ReadTransaction;
import dev.stator.router.transactions.WriteOutcome;
import dev.stator.router.transactions.WriteTransaction;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The context of one member of a batch: what would end an operation ends this member alone. After
 * that nothing is delivered to it any more.
 */
public final class BatchMember implements OperationContext {
    private final OperationContext batch;
    private final Consumer<ApiError> whenFailed;
    private boolean hasFailed;

    public BatchMember(OperationContext batch, Consumer<ApiError> whenFailed) {
        this.batch = batch;
        this.whenFailed = whenFailed;
    }

    /** Runs a step of the member; the first error it finds ends the member. */
    public void step(Runnable step) {
        if (hasFailed) {
            return;
        }
        try {
            step.run();
        } catch (ApiException e) {
            fail(e.error());
        }
    }

    @Override
    public String accountId() {
        return batch.accountId();
    }

    @Override
    public String callerArn() {
        return batch.callerArn();
    }

    @Override
    public Quotas quotas() {
        return batch.quotas();
    }

    @Override
    public boolean leadersCountIndexes() {
        return batch.leadersCountIndexes();
    }

    @Override
    public long elapsedNanos() {
        return batch.elapsedNanos();
    }

    @Override
    public int featureLevel() {
        return batch.featureLevel();
    }

    @Override
    public RemoteRegions remoteRegions() {
        return batch.remoteRegions();
    }

    @Override
    public TriggerRules triggerRules() {
        return batch.triggerRules();
    }

    @Override
    public void runInternally(
            String accountId,
            Operation operation,
            Consumer<OperationContext> start,
            Consumer<ApiResponse> answered,
            Consumer<ApiError> failed) {
        throw new IllegalStateException("a member of a batch runs no other request");
    }

    @Override
    public Operation operation() {
        return batch.operation();
    }

    @Override
    public void authorize(IamResource resource) {
        batch.authorize(resource);
    }

    @Override
    public void authorize(IamAction action, IamResource resource, RequestKeys keys) {
        batch.authorize(action, resource, keys);
    }

    @Override
    public String region() {
        return batch.region();
    }

    @Override
    public boolean isOwnRegion(String region) {
        return batch.isOwnRegion(region);
    }

    @Override
    public long arrivedAtMillis() {
        return batch.arrivedAtMillis();
    }

    @Override
    public void findTable(String tableName, Consumer<Optional<TableDescriptor>> then) {
        batch.findTable(tableName, found -> step(() -> then.accept(found)));
    }

    @Override
    public void findPartition(
            TableDescriptor table, GroupId group, Consumer<Optional<PartitionDescriptor>> then) {
        batch.findPartition(table, group, found -> step(() -> then.accept(found)));
    }

    @Override
    public Optional<GroupId> knownGroup(TableDescriptor table, PlacementKey key) {
        return batch.knownGroup(table, key);
    }

    @Override
    public <R extends PartitionResponse.Served> void call(
            TableDescriptor table,
            PlacementKey key,
            PartitionRequest<R> request,
            Consumer<Outcome<R>> then) {
        batch.call(table, key, request, outcome -> step(() -> then.accept(outcome)));
    }

    @Override
    public void callRange(
            TableDescriptor table,
            TableId read,
            PartitionRequest.Range request,
            PageUnits before,
            Consumer<RangeOutcome> then) {
        batch.callRange(table, read, request, before, outcome -> step(() -> then.accept(outcome)));
    }

    @Override
    public void readStreamShard(
            PartitionDescriptor partition,
            PartitionRequest.ReadChanges request,
            ShardReadRules rules,
            Consumer<Outcome<PartitionResponse.ToReadChanges>> then) {
        batch.readStreamShard(
                partition, request, rules, outcome -> step(() -> then.accept(outcome)));
    }

    @Override
    public void write(WriteTransaction transaction, Consumer<WriteOutcome> then) {
        batch.write(transaction, outcome -> step(() -> then.accept(outcome)));
    }

    @Override
    public void read(ReadTransaction transaction, Consumer<ReadOutcome> then) {
        batch.read(transaction, outcome -> step(() -> then.accept(outcome)));
    }

    @Override
    public void callAdmin(AdminRequest request, Consumer<AdminResponse> then) {
        batch.callAdmin(request, response -> step(() -> then.accept(response)));
    }

    @Override
    public void askEachNode(AdminRequest.ToEachNode request, Consumer<List<NodeAnswer>> then) {
        batch.askEachNode(request, answers -> step(() -> then.accept(answers)));
    }

    @Override
    public void after(long nanos, Runnable then) {
        batch.after(nanos, () -> step(then));
    }

    @Override
    public void answer(ApiResponse response) {
        throw new IllegalStateException("only the batch answers");
    }

    @Override
    public void fail(ApiError error) {
        if (!hasFailed) {
            hasFailed = true;
            whenFailed.accept(error);
        }
    }
}
