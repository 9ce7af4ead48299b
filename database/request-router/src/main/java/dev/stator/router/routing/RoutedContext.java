package dev.stator.router.routing;

import dev.stator.api.catalogue.IamAction;
import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.policy.Principal;
import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.capacity.PageUnits;
import dev.stator.protocol.globaltables.RemoteAnswer;
import dev.stator.protocol.globaltables.RemoteCall;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.throttling.Quotas;
import dev.stator.replication.GroupId;
import dev.stator.router.operations.context.DelegatingRegions;
import dev.stator.router.operations.context.IamResource;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.RemoteRegions;
import dev.stator.router.operations.context.RequestKeys;
import dev.stator.router.operations.context.ShardReadRules;
import dev.stator.router.operations.context.TriggerRules;
import dev.stator.router.routing.RequestRun.Completion;
import dev.stator.router.transactions.ReadOutcome;
import dev.stator.router.transactions.ReadTransaction;
import dev.stator.router.transactions.WriteOutcome;
import dev.stator.router.transactions.WriteTransaction;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The router as the operation of one request sees it. It turns each call of the operation into a
 * {@link PendingCall}: it checks that the operation has declared the resource, and hands the call
 * to {@link RequestRun#call}, which holds it back until the request is authorized.
 */
final class RoutedContext implements OperationContext {
    private final Router router;
    private final RouterCore core;
    private final RequestRun run;
    private final RequestCapacity capacity;
    private final PartitionCalls partitions;

    RoutedContext(Router router, RouterCore core, RequestRun run) {
        this.router = router;
        this.core = core;
        this.run = run;
        this.capacity =
                new RequestCapacity(
                        core, run, run.arrival().requester(), run.arrival().isOfSystem());
        this.partitions = new PartitionCalls(core, run, capacity, router.transactions());
    }

    @Override
    public void authorize(IamResource resource) {
        authorize(operation().action(), resource);
    }

    @Override
    public void authorize(IamAction action, IamResource resource) {
        authorize(action, resource, RequestKeys.NONE);
    }

    @Override
    public void authorize(IamAction action, IamResource resource, RequestKeys keys) {
        run.resources().add(action, resource);
        run.authorization().add(action, resource, keys);
    }

    @Override
    public void takeDenials(Consumer<List<Denial>> then) {
        run.authorization().takeDenials(then);
    }

    @Override
    public void tryPolicy(String document, boolean isNew, Consumer<Boolean> then) {
        run.authorization().tryPolicy(document, isNew, then);
    }

    @Override
    public boolean wouldRefuse(IamAction action, IamResource.Bucket objects) {
        return run.authorization().wouldRefuse(action, objects);
    }

    @Override
    public void findTable(String tableName, Consumer<Optional<TableDescriptor>> then) {
        run.resources().checkLookup(tableName);
        run.findTable(tableName, then);
    }

    @Override
    public void findPartition(
            TableDescriptor table, GroupId group, Consumer<Optional<PartitionDescriptor>> then) {
        run.resources().checkLookup(table.name());
        run.call(
                then,
                answer -> {
                    GroupSearch search = new GroupSearch(answer);
                    if (answer.register(search)) {
                        search.start(core.metadataCache(), table, group);
                    }
                });
    }

    @Override
    public <R extends PartitionResponse.Served> void call(
            TableDescriptor table,
            PlacementKey key,
            PartitionRequest<R> request,
            Consumer<Outcome<R>> then) {
        run.resources().checkItemCall(table);
        run.call(then, answer -> partitions.call(table, key, request, answer));
    }

    @Override
    public void batchCalls(Runnable calls) {
        partitions.batchCalls(calls);
    }

    @Override
    public void callRange(
            TableDescriptor table,
            TableId read,
            PartitionRequest.Range request,
            PageUnits before,
            Consumer<RangeOutcome> then) {
        run.resources().checkRangeCall(table);
        run.call(then, answer -> partitions.callRange(table, read, request, before, answer));
    }

    @Override
    public void readStreamShard(
            PartitionDescriptor partition,
            PartitionRequest.ReadChanges request,
            ShardReadRules rules,
            Consumer<Outcome<PartitionResponse.ToReadChanges>> then) {
        run.resources().checkStreamCall();
        run.call(then, answer -> partitions.readStreamShard(partition, request, rules, answer));
    }

    @Override
    public void write(WriteTransaction transaction, Consumer<WriteOutcome> then) {
        transaction.writes().forEach(write -> run.resources().checkItemCall(write.table()));
        run.call(then, answer -> newTransactionCall().write(transaction, answer));
    }

    @Override
    public void read(ReadTransaction transaction, Consumer<ReadOutcome> then) {
        transaction.reads().forEach(read -> run.resources().checkItemCall(read.table()));
        run.call(then, answer -> newTransactionCall().read(transaction, answer));
    }

    private TransactionCall newTransactionCall() {
        return new TransactionCall(
                core, run, capacity, router.transactions(), router.transactionCalls());
    }

    @Override
    public void callAdmin(AdminRequest request, Consumer<AdminResponse> then) {
        run.resources().checkAdminCall(request);
        run.call(
                then,
                answer -> {
                    ControlPlaneCall call = new ControlPlaneCall(core, request, answer);
                    if (answer.register(call)) {
                        call.start();
                    }
                });
    }

    @Override
    public void askEachNode(AdminRequest.ToEachNode request, Consumer<List<NodeAnswer>> then) {
        run.resources().checkAdminCall(request);
        run.call(
                then,
                answer -> {
                    NodePoll poll =
                            new NodePoll(core, router.environment().recipientsOf(request), answer);
                    if (answer.register(poll)) {
                        poll.start(request);
                    }
                });
    }

    @Override
    public void runInternally(
            String accountId,
            Operation other,
            Consumer<OperationContext> start,
            Consumer<ApiResponse> answered,
            Consumer<ApiError> failed) {
        run.call(
                Runnable::run,
                (Completion<Runnable> answer) -> {
                    Router.Requester client = run.arrival().requester();
                    InternalRequest request =
                            new InternalRequest(other, start, client, answer, answered, failed);
                    if (answer.register(request)) {
                        startInternally(accountId, request);
                    }
                });
    }

    private void startInternally(String accountId, InternalRequest request) {
        if (!request.operation().isReadOnly()) {
            run.notePossibleWrite();
        }
        Caller caller = new Caller(accountId, Caller.INTERNAL_KEY, region());
        core.taskQueue().next(() -> router.arrive(request, request, caller, arrivedAtMillis()));
    }

    @Override
    public RemoteRegions remoteRegions() {
        return new DelegatingRegions(router.remoteRegions()) {
            @Override
            public <R extends RemoteAnswer> void call(
                    String region,
                    RemoteCall<R> call,
                    Consumer<R> answered,
                    Consumer<ApiError> failed) {
                run.call(
                        Runnable::run,
                        (Completion<Runnable> answer) ->
                                callRemote(region, call, answered, failed, answer));
            }
        };
    }

    private <R extends RemoteAnswer> void callRemote(
            String region,
            RemoteCall<R> call,
            Consumer<R> answered,
            Consumer<ApiError> failed,
            Completion<Runnable> answer) {
        PendingRemoteCall pending = new PendingRemoteCall(region, answer, failed);
        if (answer.register(pending)) {
            run.notePossibleWrite();
            router.remoteRegions()
                    .call(
                            region,
                            call,
                            found -> pending.end(() -> answered.accept(found)),
                            pending::fail);
        }
    }

    @Override
    public void reserve(long bytes) {
        if (!run.reserve(bytes)) {
            throw new ApiException(Overload.MEMORY.error());
        }
    }

    @Override
    public void after(long nanos, Runnable then) {
        core.taskQueue().after(nanos, () -> run.step(then));
    }

    @Override
    public void answer(ApiResponse response) {
        run.answer(response);
    }

    @Override
    public void fail(ApiError error) {
        run.authorization().fail(error);
    }

    @Override
    public Operation operation() {
        return run.operation();
    }

    @Override
    public String accountId() {
        return run.accountId();
    }

    @Override
    public String region() {
        return run.region();
    }

    @Override
    public long arrivedAtMillis() {
        return run.arrivedAtMillis();
    }

    @Override
    public long elapsedNanos() {
        return core.nowNanos() - run.arrival().times().arrivedNanos();
    }

    @Override
    public String callerArn() {
        return run.caller().declared() == null
                ? Principal.asArn(accountId())
                : run.caller().principal().arn();
    }

    @Override
    public boolean isOperator() {
        return run.caller().principal().isOperator();
    }

    @Override
    public String principalArn() {
        return run.caller().principal().iamArn();
    }

    @Override
    public Optional<String> fixedRegion() {
        return router.policies().authorizer().isAnyRegion()
                ? Optional.empty()
                : Optional.of(region());
    }

    @Override
    public boolean isOwnRegion(String region) {
        return region.equals(region()) || region.equals(router.environment().region());
    }

    @Override
    public TriggerRules triggerRules() {
        return router.triggerRules();
    }

    @Override
    public Quotas quotas() {
        return core.throttling().setting().quotasOf(accountId());
    }

    @Override
    public boolean leadersCountIndexes() {
        return core.throttling().isAvailable();
    }

    @Override
    public long roundTripNanos() {
        return core.roundTripNanos();
    }

    @Override
    public int featureLevel() {
        return core.featureLevel();
    }

    @Override
    public Optional<GroupId> knownGroup(TableDescriptor table, PlacementKey key) {
        return core.metadataCache().cachedGroup(table.id(), key);
    }
}
