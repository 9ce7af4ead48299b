package dev.stator.server.faults;

import dev.stator.api.rules.Refusal;
import dev.stator.model.Item;
import dev.stator.model.ItemSize;
import dev.stator.model.error.ApiError;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionRequest.Get;
import dev.stator.protocol.items.PartitionRequest.Write;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.PartitionResponse.Got;
import dev.stator.protocol.items.PartitionResponse.ToGet;
import dev.stator.protocol.items.PartitionResponse.ToWrite;
import dev.stator.protocol.items.PartitionResponse.Written;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.operations.context.OperationContext.Outcome;
import dev.stator.router.operations.items.BatchGetItemRequest;
import dev.stator.router.operations.items.BatchWriteItemRequest;
import dev.stator.router.operations.statements.BatchExecuteStatementRequest;
import dev.stator.server.faults.kinds.FaultKind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Gives faults to one request's reads and writes of single items. */
final class ItemCalls {
    private final OperationContext router;
    private final FaultScope scope;
    private final Failures failures;
    private final ItemWrites writes;

    /** For each member of a batch that is not called yet, whether it is left unprocessed. */
    private @Nullable Deque<Boolean> unprocessed;

    ItemCalls(OperationContext router, FaultScope scope, Failures failures) {
        this.router = router;
        this.scope = scope;
        this.failures = failures;
        this.writes = new ItemWrites(scope);
    }

    ApiError throttled(TableDescriptor table, PartitionRequest<?> request, Occasion.Draw draw) {
        return request instanceof Write
                ? Throttles.ofWrite(router, table, draw)
                : Throttles.ofRead(router, table, table.id(), draw);
    }

    <R extends PartitionResponse.Served> void call(
            TableDescriptor table,
            PlacementKey key,
            PartitionRequest<R> request,
            Consumer<Outcome<R>> then) {
        Optional<ApiError> refusal = unprocessed(table, key, request);
        if (request instanceof Write) {
            refusal =
                    refusal.or(() -> conflict(table, key))
                            .or(() -> writes.refusalOfPause(router, table));
        }
        if (refusal.isPresent()) {
            Outcome<R> outcome = new Outcome.Failed<>(refusal.get(), true);
            router.after(0, () -> then.accept(outcome));
        } else if (request instanceof Write write) {
            write(table, write, outcome -> then.accept(as(request, outcome)));
        } else if (request instanceof Get get && !get.consistent()) {
            router.call(table, key, get, it -> then.accept(as(request, aged(table, get, it))));
        } else {
            router.call(table, key, request, then);
        }
    }

    private static <R extends PartitionResponse.Served> Outcome<R> as(
            PartitionRequest<R> request, Outcome<?> outcome) {
        return switch (outcome) {
            case Outcome.Served(var served) ->
                    new Outcome.Served<>(request.answerType().cast(served));
            case Outcome.Failed(ApiError error, boolean nothingDone) ->
                    new Outcome.Failed<>(error, nothingDone);
        };
    }

    /**
     * May refuse a member of a batch. Chance does so no more often in a row than it fails a
     * request. An order for one of several tables refuses all members of that table.
     */
    private Optional<ApiError> unprocessed(
            TableDescriptor table, PlacementKey key, PartitionRequest<?> request) {
        if (!FaultKind.UNPROCESSED.concerns(scope.operation())) {
            return Optional.empty();
        }
        RecentKeys counts = scope.region().failures();
        long member =
                RecentKeys.of(
                        scope.plan().runId(),
                        FaultKind.UNPROCESSED,
                        scope.operation(),
                        table.id(),
                        key);
        int members = membersOf(scope.request());
        Optional<ApiError> refusal =
                scope.draw(FaultKind.UNPROCESSED)
                        .filter(draw ->
                                draw.sparesATable()
                                        ? draw.isFor(table)
                                        : members > 1 && isNextChosen(draw, members))
                        .filter(draw ->
                                draw.isOrdered()
                                        || counts.count(member)
                                                < scope.plan().chances().maxInARow())
                        .filter(draw ->
                                draw.inject(
                                        "Some of the %d were left unprocessed.".formatted(members)))
                        .map(draw -> throttled(table, request, draw));
        refusal.ifPresentOrElse(_ -> counts.increment(member), () -> failures.onProcessed(member));
        return refusal;
    }

    /** Chooses some members of a batch, but never all. */
    private boolean isNextChosen(Occasion.Draw draw, int members) {
        if (unprocessed == null) {
            int count = draw.random().nextInt(1, members);
            List<Boolean> all = new ArrayList<>(Collections.nCopies(members, false));
            // An invalid statement makes no call, so the first that makes one is processed.
            int spared = scope.request() instanceof BatchExecuteStatementRequest ? 1 : 0;
            Collections.fill(all.subList(spared, spared + count), true);
            Collections.shuffle(all.subList(spared, members), draw.random());
            unprocessed = new ArrayDeque<>(all);
        }
        return Objects.requireNonNullElse(unprocessed.poll(), false);
    }

    private static int membersOf(ApiRequest request) {
        return switch (request) {
            case BatchWriteItemRequest batch ->
                    batch.requestItems().values().stream().mapToInt(List::size).sum();
            case BatchGetItemRequest batch ->
                    batch.requestItems().values().stream()
                            .mapToInt(it -> Set.copyOf(it.keys()).size())
                            .sum();
            case BatchExecuteStatementRequest batch -> batch.statements().size();
            default -> throw new IllegalArgumentException("no batch: " + request.operation());
        };
    }

    /** An item that no transaction ever touches has no conflicts, unless a test orders one. */
    private Optional<ApiError> conflict(TableDescriptor table, PlacementKey key) {
        long item = RecentKeys.of(scope.plan().runId(), table.id(), key);
        return failures.draw(FaultKind.CONFLICT)
                .filter(draw -> draw.isFor(table))
                .filter(draw ->
                        draw.isOrdered() || scope.region().transactedItems().count(item) > 0)
                .filter(draw -> failures.inject(draw, "A transaction seemed to hold the item."))
                .map(_ -> Refusal.TRANSACTION_CONFLICT);
    }

    private void write(TableDescriptor table, Write asked, Consumer<Outcome<ToWrite>> then) {
        boolean remembers = writes.prepare(table);
        Write sent =
                remembers
                        ? new Write(
                                asked.key(),
                                asked.change(),
                                asked.condition(),
                                true,
                                asked.after(),
                                asked.itemOnFailure())
                        : asked;
        router.call(
                table,
                asked.key(),
                sent,
                outcome -> {
                    if (!(outcome instanceof Outcome.Served(Written written))) {
                        then.accept(outcome);
                        return;
                    }
                    failures.onWritten();
                    if (remembers) {
                        writes.remember(table.id(), asked.key(), asked.change(), written);
                    }
                    then.accept(new Outcome.Served<>(ItemWrites.asAsked(written, asked.before())));
                });
    }

    /** May replace an item with a version that a recent write has replaced. */
    private Outcome<ToGet> aged(TableDescriptor table, Get get, Outcome<ToGet> outcome) {
        Occasion.Draw draw =
                scope.draw(FaultKind.STALE_READ).filter(it -> it.isFor(table)).orElse(null);
        if (draw == null || !(outcome instanceof Outcome.Served(Got current))) {
            return outcome;
        }
        UnaryOperator<Item> projected =
                item -> get.projection().map(it -> it.apply(item)).orElse(item);
        List<Optional<Item>> versions =
                Staleness.versions(scope, table, draw).stream()
                        .filter(version -> version.key().equals(get.key()))
                        .map(OldVersion::item)
                        .filter(item -> !item.map(projected).equals(current.item()))
                        .toList();
        if (versions.isEmpty()) {
            return outcome;
        }
        Optional<Item> old = versions.get(Staleness.writesBehind(draw, versions.size()) - 1);
        String description =
                (old.isEmpty()
                                ? "An item of table %s was read as missing, as it was before a recent write."
                                : "An item of table %s was read as it was before a recent write.")
                        .formatted(table.name());
        return draw.inject(description)
                ? new Outcome.Served<>(new Got(old.map(projected), old.map(ItemSize::of).orElse(0)))
                : outcome;
    }
}
