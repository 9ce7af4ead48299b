package dev.stator.router.operations.context;

import dev.stator.api.catalogue.IamAction;
import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.error.ApiError;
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
import dev.stator.router.transactions.ReadOutcome;
import dev.stator.router.transactions.ReadTransaction;
import dev.stator.router.transactions.WriteOutcome;
import dev.stator.router.transactions.WriteTransaction;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Passes each call on to another context. A subclass overrides the calls that it changes. */
public abstract class ForwardingContext implements OperationContext {
    private final OperationContext inner;

    protected ForwardingContext(OperationContext inner) {
        this.inner = inner;
    }

    @Override
    public String accountId() {
        return inner.accountId();
    }

    @Override
    public Operation operation() {
        return inner.operation();
    }

    @Override
    public String region() {
        return inner.region();
    }

    @Override
    public long arrivedAtMillis() {
        return inner.arrivedAtMillis();
    }

    @Override
    public String callerArn() {
        return inner.callerArn();
    }

    @Override
    public Quotas quotas() {
        return inner.quotas();
    }

    @Override
    public boolean leadersCountIndexes() {
        return inner.leadersCountIndexes();
    }

    @Override
    public int featureLevel() {
        return inner.featureLevel();
    }

    @Override
    public TriggerRules triggerRules() {
        return inner.triggerRules();
    }

    @Override
    public RemoteRegions remoteRegions() {
        return inner.remoteRegions();
    }

    @Override
    public void authorize(IamResource resource) {
        inner.authorize(resource);
    }

    @Override
    public void authorize(IamAction action, IamResource resource) {
        authorize(action, resource, RequestKeys.NONE);
    }

    @Override
    public void authorize(IamAction action, IamResource resource, RequestKeys keys) {
        inner.authorize(action, resource, keys);
    }

    @Override
    public void takeDenials(Consumer<List<Denial>> then) {
        inner.takeDenials(then);
    }

    @Override
    public void tryPolicy(String document, boolean isNew, Consumer<Boolean> then) {
        inner.tryPolicy(document, isNew, then);
    }

    @Override
    public boolean wouldRefuse(IamAction action, IamResource.Bucket objects) {
        return inner.wouldRefuse(action, objects);
    }

    @Override
    public Optional<String> fixedRegion() {
        return inner.fixedRegion();
    }

    @Override
    public boolean isOperator() {
        return inner.isOperator();
    }

    @Override
    public String principalArn() {
        return inner.principalArn();
    }

    @Override
    public boolean isOwnRegion(String region) {
        return inner.isOwnRegion(region);
    }

    @Override
    public long elapsedNanos() {
        return inner.elapsedNanos();
    }

    @Override
    public void findTable(String tableName, Consumer<Optional<TableDescriptor>> then) {
        inner.findTable(tableName, then);
    }

    @Override
    public void findPartition(
            TableDescriptor table, GroupId group, Consumer<Optional<PartitionDescriptor>> then) {
        inner.findPartition(table, group, then);
    }

    @Override
    public Optional<GroupId> knownGroup(TableDescriptor table, PlacementKey key) {
        return inner.knownGroup(table, key);
    }

    @Override
    public <R extends PartitionResponse.Served> void call(
            TableDescriptor table,
            PlacementKey key,
            PartitionRequest<R> request,
            Consumer<Outcome<R>> then) {
        inner.call(table, key, request, then);
    }

    @Override
    public void batchCalls(Runnable calls) {
        inner.batchCalls(calls);
    }

    @Override
    public void callRange(
            TableDescriptor table,
            TableId read,
            PartitionRequest.Range request,
            PageUnits before,
            Consumer<RangeOutcome> then) {
        inner.callRange(table, read, request, before, then);
    }

    @Override
    public void readStreamShard(
            PartitionDescriptor partition,
            PartitionRequest.ReadChanges request,
            ShardReadRules rules,
            Consumer<Outcome<PartitionResponse.ToReadChanges>> then) {
        inner.readStreamShard(partition, request, rules, then);
    }

    @Override
    public void write(WriteTransaction transaction, Consumer<WriteOutcome> then) {
        inner.write(transaction, then);
    }

    @Override
    public void read(ReadTransaction transaction, Consumer<ReadOutcome> then) {
        inner.read(transaction, then);
    }

    @Override
    public void callAdmin(AdminRequest request, Consumer<AdminResponse> then) {
        inner.callAdmin(request, then);
    }

    @Override
    public void askEachNode(AdminRequest.ToEachNode request, Consumer<List<NodeAnswer>> then) {
        inner.askEachNode(request, then);
    }

    @Override
    public void runInternally(
            String accountId,
            Operation operation,
            Consumer<OperationContext> start,
            Consumer<ApiResponse> answered,
            Consumer<ApiError> failed) {
        inner.runInternally(accountId, operation, start, answered, failed);
    }

    @Override
    public long roundTripNanos() {
        return inner.roundTripNanos();
    }

    @Override
    public void reserve(long bytes) {
        inner.reserve(bytes);
    }

    @Override
    public void after(long nanos, Runnable then) {
        inner.after(nanos, then);
    }

    @Override
    public void answer(ApiResponse response) {
        inner.answer(response);
    }

    @Override
    public void fail(ApiError error) {
        inner.fail(error);
    }
}
