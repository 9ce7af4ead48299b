package dev.stator.router.operations.context;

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
public final class BatchMember extends ForwardingContext {
    private final OperationContext batch;
    private final Consumer<ApiError> whenFailed;
    private boolean hasFailed;

    public BatchMember(OperationContext batch, Consumer<ApiError> whenFailed) {
        super(batch);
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
    public void runInternally(
            String accountId,
            Operation operation,
            Consumer<OperationContext> start,
            Consumer<ApiResponse> answered,
            Consumer<ApiError> failed) {
        throw new IllegalStateException("a member of a batch runs no other request");
    }

    /** The batch has taken the denials, and runs no member that has one. */
    @Override
    public void takeDenials(Consumer<List<Denial>> then) {
        then.accept(List.of());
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
