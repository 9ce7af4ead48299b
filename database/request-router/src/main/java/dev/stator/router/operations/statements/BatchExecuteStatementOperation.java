package dev.stator.router.operations.statements;

import dev.stator.api.shapes.BatchExecuteStatementResponse;
import dev.stator.api.shapes.StatementText;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.error.Messages;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.partiql.BoundStatement;
import dev.stator.model.partiql.Statement;
import dev.stator.model.table.TableId;
import dev.stator.router.operations.context.BatchMember;
import dev.stator.router.operations.context.FanOut;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.OperationContext.Denial;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Runs up to 25 statements, each about one item and each by itself: all of them are reads, or all
 * are writes (API reference, BatchExecuteStatement). An error or a denial fails only its own
 * statement.
 */
public final class BatchExecuteStatementOperation {
    private final BatchExecuteStatementRequest request;
    private final OperationContext context;
    private final List<Member> members = new ArrayList<>();

    private BatchExecuteStatementOperation(
            BatchExecuteStatementRequest request, OperationContext context) {
        this.request = request;
        this.context = context;
    }

    /** One statement and its result. */
    private static final class Member {
        final StatementText text;
        @Nullable BoundStatement statement;
        @Nullable ItemStatement item;
        @Nullable StatementResult result;
        @Nullable ApiError error;
        @Nullable String tableName;

        /**
         * Whether it counts in the check for mixed reads and writes. One that matches no table does
         * not.
         */
        boolean counts;

        Member(StatementText text) {
            this.text = text;
        }

        void found(ItemStatement found) {
            item = found;
            tableName = found.reference().given();
            counts = true;
        }

        /**
         * Discards all that was learned from the table, so that the answer does not reveal whether
         * it exists.
         */
        void deny(ApiError denial) {
            item = null;
            error = denial;
            tableName = Objects.requireNonNull(statement).source().table();
            counts = true;
        }
    }

    public static void start(BatchExecuteStatementRequest request, OperationContext context) {
        BatchExecuteStatementOperation operation =
                new BatchExecuteStatementOperation(request, context);
        operation.parseAndAuthorize();
        FanOut.run(
                operation.members.size(),
                operation::find,
                () -> context.takeDenials(operation::runAll));
    }

    private void parseAndAuthorize() {
        for (StatementText text : request.statements()) {
            Member member = new Member(text);
            members.add(member);
            try {
                BoundStatement statement =
                        ExecuteStatementOperation.bind(text, Statement::parseAlone);
                StatementAccess.authorize(statement, text, members.size() - 1, context);
                member.statement = statement;
            } catch (ApiException refused) {
                member.error = refused.error();
            }
        }
    }

    /** Finds the item that a statement is about. */
    private void find(int index, Runnable whenDone) {
        Member member = members.get(index);
        BoundStatement statement = member.statement;
        if (statement == null) {
            whenDone.run();
            return;
        }
        BatchMember of = failing(member, whenDone);
        of.step(() -> {
            switch (statement) {
                case BoundStatement.Select select ->
                        SelectStatement.plan(
                                select,
                                member.text.consistentRead(),
                                of,
                                planned -> {
                                    member.counts = true;
                                    member.found(planned.ofOneItem().orElseThrow(this::needsKey));
                                    whenDone.run();
                                });
                default ->
                        ItemStatement.ofWrite(
                                statement,
                                of,
                                found -> {
                                    member.found(found);
                                    whenDone.run();
                                });
            }
        });
    }

    private ApiException needsKey() {
        return ApiException.validation(
                "Select statements within "
                        + context.operation().wireName()
                        + " must specify the primary key in the where clause.");
    }

    private BatchMember failing(Member member, Runnable whenDone) {
        return new BatchMember(
                context,
                error -> {
                    member.error = error;
                    whenDone.run();
                });
    }

    private void runAll(List<Denial> denials) {
        StatementAccess.byPosition(denials)
                .forEach((position, denial) -> members.get(position).deny(denial));
        // The errors are not thrown: that would only end the member whose answer came last.
        if (mixesReadsAndWrites()) {
            context.fail(
                    new ApiError.Validation(
                            "Read and write requests together in the same batch is not supported."));
        } else if (hasDuplicateItems()) {
            context.fail(new ApiError.Validation(Messages.DUPLICATE_KEYS));
        } else {
            FanOut.run(members.size(), this::run, this::answer);
        }
    }

    private boolean mixesReadsAndWrites() {
        Set<Boolean> kinds = new HashSet<>();
        for (Member member : members) {
            if (member.counts) {
                kinds.add(member.statement instanceof BoundStatement.Select);
            }
        }
        return kinds.size() > 1;
    }

    private boolean hasDuplicateItems() {
        record ItemId(TableId table, PlacementKey key) {}
        Set<ItemId> seen = new HashSet<>();
        for (Member member : members) {
            ItemStatement item = member.item;
            if (item != null && !item.isRefused()) {
                PlacementKey key = item.table().key().placementKey(item.key());
                if (!seen.add(new ItemId(item.table().id(), key))) {
                    return true;
                }
            }
        }
        return false;
    }

    private void run(int index, Runnable whenDone) {
        Member member = members.get(index);
        ItemStatement item = member.item;
        if (item == null) {
            whenDone.run();
            return;
        }
        BatchMember of = failing(member, whenDone);
        of.step(() ->
                item.run(
                        of,
                        ItemStatement.RunOptions.of(member.text, request.returnConsumedCapacity()),
                        result -> {
                            member.result = result;
                            whenDone.run();
                        }));
    }

    private void answer() {
        List<BatchExecuteStatementResponse.StatementResponse> responses =
                new ArrayList<>(members.size());
        BatchCapacity consumed = new BatchCapacity();
        for (Member member : members) {
            Optional<StatementResult> result = Optional.ofNullable(member.result);
            responses.add(
                    new BatchExecuteStatementResponse.StatementResponse(
                            Optional.ofNullable(member.error).map(StatementErrors::of),
                            Optional.ofNullable(member.tableName),
                            result.flatMap(of -> of.items().stream().findFirst())));
            result.flatMap(StatementResult::consumedCapacity).ifPresent(consumed::add);
            ItemStatement item = member.item;
            if (item != null) {
                consumed.addFailed(item.reference().given(), item.failedUnits());
            }
        }
        context.answer(new BatchExecuteStatementResponse(responses, consumed.report()));
    }
}
