package dev.stator.server.faults;

import dev.stator.model.error.ApiError;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.items.PartitionResponse.Written;
import dev.stator.router.operations.context.OperationContext;
import dev.stator.router.transactions.ReadOutcome;
import dev.stator.router.transactions.ReadTransaction;
import dev.stator.router.transactions.WriteOutcome;
import dev.stator.router.transactions.WriteOutcome.Vote;
import dev.stator.router.transactions.WriteTransaction;
import dev.stator.router.transactions.WriteTransaction.Write;
import dev.stator.server.faults.kinds.FaultKind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Gives faults to one request's transaction. It is canceled before it is sent, or runs whole. */
record TransactionCalls(OperationContext router, FaultScope scope, Failures failures) {
    private static final String CONFLICT = "Another transaction seemed to hold an item.";
    private static final String THROTTLED = "An action of the transaction was throttled.";

    void write(WriteTransaction transaction, Consumer<WriteOutcome> then) {
        Optional<Long> token = transaction.token().map(it -> RecentKeys.of(scope.plan().id(), it));
        // A repeated transaction may have committed, and must then not be called canceled.
        boolean isNew = token.filter(key -> scope.region().tokens().count(key) > 0).isEmpty();
        Optional<List<Vote>> votes = isNew ? refusal(transaction.writes()) : Optional.empty();
        if (votes.isPresent()) {
            router.after(0, () -> then.accept(new WriteOutcome.Canceled(votes.get())));
        } else {
            token.ifPresent(scope.region().tokens()::increment);
            send(transaction, then);
        }
    }

    private Optional<List<Vote>> refusal(List<Write> writes) {
        List<Vote> votes = new ArrayList<>(Collections.nCopies(writes.size(), new Vote.Accepted()));
        for (int i = 0; i < writes.size(); i++) {
            Write write = writes.get(i);
            Optional<ApiError> error =
                    write.change()
                            .flatMap(_ ->
                                    new ItemWrites(scope).refusalOfPause(router, write.table()));
            if (error.isPresent()) {
                votes.set(i, new Vote.Refused(error.get()));
                return Optional.of(votes);
            }
        }
        List<TableDescriptor> tables = writes.stream().map(Write::table).toList();
        Occasion.Draw draw = injected(FaultKind.THROTTLING, THROTTLED);
        if (draw != null) {
            int index = draw.choose(tables);
            ApiError error = Throttles.ofWrite(router, writes.get(index).table(), draw);
            votes.set(index, new Vote.Refused(error));
            return Optional.of(votes);
        }
        draw = injected(FaultKind.CONFLICT, CONFLICT);
        if (draw == null) {
            return Optional.empty();
        }
        // No condition was evaluated, so none may be reported as met.
        int index = draw.choose(tables);
        for (int i = 0; i < writes.size(); i++) {
            if (i == index || writes.get(i).condition().isPresent()) {
                votes.set(i, new Vote.Conflict());
            }
        }
        return Optional.of(votes);
    }

    private Occasion.@Nullable Draw injected(FaultKind kind, String description) {
        return failures.draw(kind).filter(draw -> failures.inject(draw, description)).orElse(null);
    }

    private void send(WriteTransaction asked, Consumer<WriteOutcome> then) {
        ItemWrites itemWrites = new ItemWrites(scope);
        List<Write> sent = new ArrayList<>();
        for (Write write : asked.writes()) {
            long item = RecentKeys.of(scope.plan().runId(), write.table().id(), write.key());
            scope.region().transactedItems().increment(item);
            boolean remembers = write.change().isPresent() && itemWrites.prepare(write.table());
            sent.add(
                    new Write(
                            write.table(),
                            write.key(),
                            write.change(),
                            write.condition(),
                            write.images() || remembers,
                            write.itemOnFailure()));
        }
        router.write(
                new WriteTransaction(sent, asked.token()),
                outcome -> {
                    if (outcome instanceof WriteOutcome.Committed(List<Written> results)) {
                        failures.onWritten();
                        for (int i = 0; i < sent.size(); i++) {
                            Write write = sent.get(i);
                            if (write.images()) {
                                itemWrites.remember(
                                        write.table().id(),
                                        write.key(),
                                        write.change().orElseThrow(),
                                        results.get(i));
                            }
                        }
                    }
                    then.accept(outcome); // No answer to a transaction has its images.
                });
    }

    void read(ReadTransaction transaction, Consumer<ReadOutcome> then) {
        List<ReadTransaction.Read> reads = transaction.reads();
        List<TableDescriptor> tables = reads.stream().map(ReadTransaction.Read::table).toList();
        Occasion.Draw throttling = injected(FaultKind.THROTTLING, THROTTLED);
        Occasion.Draw conflict = injected(FaultKind.CONFLICT, CONFLICT);
        if (throttling != null) {
            int index = throttling.choose(tables);
            TableDescriptor table = reads.get(index).table();
            List<Optional<ApiError>> errors =
                    new ArrayList<>(Collections.nCopies(reads.size(), Optional.empty()));
            errors.set(index, Optional.of(Throttles.ofRead(router, table, table.id(), throttling)));
            router.after(0, () -> then.accept(new ReadOutcome.Throttled(errors)));
        } else if (conflict != null) {
            List<Boolean> conflicts = new ArrayList<>(Collections.nCopies(reads.size(), false));
            conflicts.set(conflict.choose(tables), true);
            router.after(0, () -> then.accept(new ReadOutcome.Canceled(conflicts)));
        } else {
            router.read(transaction, then);
        }
    }
}
