package dev.stator.server.faults;

import dev.stator.api.catalogue.IamAction;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.controlplane.autoadmin.context.AdminErrors;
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
import dev.stator.router.operations.context.ForwardingContext;
import dev.stator.router.operations.context.IamResource;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.OperationContext.Outcome;
import dev.stator.router.operations.context.OperationContext.RangeOutcome;
import dev.stator.router.operations.context.RequestKeys;
import dev.stator.router.operations.context.ShardReadRules;
import dev.stator.router.operations.context.TableReference;
import dev.stator.router.transactions.ReadOutcome;
import dev.stator.router.transactions.ReadTransaction;
import dev.stator.router.transactions.WriteOutcome;
import dev.stator.router.transactions.WriteTransaction;
import dev.stator.server.endpoint.http.ApiCall;
import dev.stator.server.faults.kinds.FaultKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The router as an operation sees it whose account gets faults. The operation has checked its
 * request and named its tables before its first call, so that call is where the request may fail as
 * a whole. The other faults change single calls, and the operation words their effects as it does
 * for real ones.
 */
final class FaultyContext extends ForwardingContext {
    private static final String THROTTLED = "The request was throttled.";

    private final OperationContext router;
    private final FaultScope scope;
    private final Failures failures;
    private final ItemCalls items;
    private final TransactionCalls transactions;
    private final RangeCalls ranges;
    private final TableStatuses statuses;
    private final List<TableDescriptor> found = new ArrayList<>();
    private boolean hasCalled;
    private boolean hasEnded;

    FaultyContext(OperationContext router, FaultScope scope, Failures failures) {
        super(router);
        this.router = router;
        this.scope = scope;
        this.failures = failures;
        this.items = new ItemCalls(router, scope, failures);
        this.transactions = new TransactionCalls(router, scope, failures);
        this.ranges = new RangeCalls(router, scope);
        this.statuses = new TableStatuses(router, scope);
    }

    @Override
    public void authorize(IamResource resource) {
        addTableOf(resource);
        super.authorize(resource);
    }

    @Override
    public void authorize(IamAction action, IamResource resource, RequestKeys keys) {
        addTableOf(resource);
        super.authorize(action, resource, keys);
    }

    private void addTableOf(IamResource resource) {
        switch (resource) {
            case TableReference table -> scope.occasion().addTable(table.name());
            case IamResource.SubResource part -> scope.occasion().addTable(part.table().name());
            default -> {}
        }
    }

    /**
     * Returns whether a call is to be made. The first may end the request instead.
     *
     * @param throttled returns the error of throttling; empty for a transaction, which is canceled
     * @param subject see {@link Failures#identify}, also for the action
     */
    private boolean goesOn(
            Function<Occasion.Draw, Optional<ApiError>> throttled, Object subject, Object action) {
        if (!hasCalled) {
            hasCalled = true;
            failures.identify(subject, action);
            Optional<ApiError> error =
                    failures.endsAtOnce()
                            ? Optional.of(ApiCall.INJECTED_ERROR)
                            : failures.draw(FaultKind.THROTTLING)
                                    .flatMap(draw ->
                                            throttled
                                                    .apply(draw)
                                                    .filter(_ -> failures.inject(draw, THROTTLED)));
            hasEnded = error.isPresent();
            error.ifPresent(router::fail);
        }
        return !hasEnded;
    }

    @Override
    public void findTable(String tableName, Consumer<Optional<TableDescriptor>> then) {
        router.findTable(
                tableName,
                real -> {
                    Optional<TableDescriptor> shown = real.flatMap(statuses::forItems);
                    shown.ifPresent(found::add);
                    then.accept(shown);
                });
    }

    /** An operation that needs no call, such as DescribeLimits, can fail too. */
    @Override
    public void answer(ApiResponse response) {
        if (scope.operation().metering().consumesCapacity()
                || goesOn(
                        _ -> Optional.of(AdminErrors.RATE_EXCEEDED), List.of(), scope.request())) {
            router.answer(response);
        }
    }

    @Override
    public <R extends PartitionResponse.Served> void call(
            TableDescriptor table,
            PlacementKey key,
            PartitionRequest<R> request,
            Consumer<Outcome<R>> then) {
        if (goesOn(
                draw ->
                        Optional.of(
                                items.throttled(
                                        found.stream()
                                                .filter(draw::isFor)
                                                .findFirst()
                                                .orElse(table),
                                        request,
                                        draw)),
                List.of(table.id(), key),
                request)) {
            items.call(table, key, request, then);
        }
    }

    @Override
    public void write(WriteTransaction transaction, Consumer<WriteOutcome> then) {
        List<WriteTransaction.Write> writes = transaction.writes();
        if (goesOn(
                _ -> Optional.empty(),
                writes.stream().map(it -> List.of(it.table().id(), it.key())).toList(),
                writes.stream().map(it -> List.of(it.change(), it.condition())).toList())) {
            transactions.write(transaction, then);
        }
    }

    @Override
    public void read(ReadTransaction transaction, Consumer<ReadOutcome> then) {
        if (goesOn(
                _ -> Optional.empty(),
                transaction.reads().stream().map(it -> List.of(it.table().id(), it.key())).toList(),
                scope.request())) {
            transactions.read(transaction, then);
        }
    }

    @Override
    public void callRange(
            TableDescriptor table,
            TableId read,
            PartitionRequest.Range request,
            PageUnits before,
            Consumer<RangeOutcome> then) {
        if (goesOn(
                draw -> Optional.of(Throttles.ofRead(router, table, read, draw)),
                List.of(read, request.range()),
                request)) {
            ranges.call(new RangeRows(table, read, request), before, then);
        }
    }

    @Override
    public void readStreamShard(
            PartitionDescriptor partition,
            PartitionRequest.ReadChanges request,
            ShardReadRules rules,
            Consumer<Outcome<PartitionResponse.ToReadChanges>> then) {
        if (goesOn(
                _ -> Optional.of(AdminErrors.RATE_EXCEEDED),
                List.of(partition.groupId(), request.afterLsn()),
                request)) {
            StreamPages pages = new StreamPages(scope, failures, request);
            router.readStreamShard(partition, request, rules, it -> then.accept(pages.changed(it)));
        }
    }

    @Override
    public void callAdmin(AdminRequest request, Consumer<AdminResponse> then) {
        if (goesOn(_ -> Optional.of(AdminErrors.RATE_EXCEEDED), request.tableNames(), request)) {
            statuses.call(request, then);
        }
    }
}
