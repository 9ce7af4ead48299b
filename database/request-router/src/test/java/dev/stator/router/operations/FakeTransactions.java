package dev.stator.router.operations;

import dev.stator.model.Item;
import dev.stator.model.error.ApiException;
import dev.stator.model.key.PlacementKey;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionRequest.Change;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.router.transactions.ReadOutcome;
import dev.stator.router.transactions.ReadTransaction;
import dev.stator.router.transactions.WriteOutcome;
import dev.stator.router.transactions.WriteOutcome.Vote;
import dev.stator.router.transactions.WriteTransaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Transactions on items of a {@link FakeCluster}, one after the other. */
final class FakeTransactions {
    /** Keys that another transaction holds. */
    final Set<PlacementKey> held = new HashSet<>();

    /** Tokens of transactions that are in flight. */
    final Set<WriteTransaction.Token> inFlight = new HashSet<>();

    private final Map<WriteTransaction.Token, Done> done = new HashMap<>();

    private record Done(List<WriteTransaction.Write> writes, List<WriteOutcome.ItemSizes> sizes) {}

    /** Calls a partition. */
    interface Partitions {
        PartitionResponse call(String table, PlacementKey key, PartitionRequest<?> request);
    }

    WriteOutcome write(WriteTransaction transaction, Partitions partitions) {
        Optional<WriteTransaction.Token> token = transaction.token();
        Done before = token.map(done::get).orElse(null);
        if (before != null) {
            return before.writes().equals(transaction.writes())
                    ? new WriteOutcome.AlreadyCommitted(before.sizes())
                    : new WriteOutcome.TokenMismatch();
        }
        if (token.isPresent() && inFlight.contains(token.get())) {
            return new WriteOutcome.InProgress();
        }
        List<Vote> answers = new ArrayList<>();
        for (WriteTransaction.Write write : transaction.writes()) {
            answers.add(vote(write, partitions));
        }
        if (!answers.stream().allMatch(vote -> vote instanceof Vote.Accepted)) {
            return new WriteOutcome.Canceled(answers);
        }
        List<PartitionResponse.Written> written = new ArrayList<>();
        for (WriteTransaction.Write write : transaction.writes()) {
            written.add(carryOut(write, partitions));
        }
        token.ifPresent(name ->
                done.put(
                        name,
                        new Done(
                                transaction.writes(),
                                written.stream()
                                        .map(each ->
                                                new WriteOutcome.ItemSizes(
                                                        each.beforeSizeBytes(),
                                                        each.afterSizeBytes()))
                                        .toList())));
        return new WriteOutcome.Committed(written);
    }

    private Vote vote(WriteTransaction.Write write, Partitions partitions) {
        if (held.contains(write.key())) {
            return new Vote.Conflict();
        }
        Optional<Item> item = get(write, partitions).item();
        if (write.condition().isPresent() && !write.condition().get().matches(item.orElse(null))) {
            return new Vote.ConditionFailed(write.itemOnFailure() ? item : Optional.empty());
        }
        try {
            if (write.change().isPresent()
                    && write.change().get() instanceof Change.Update update) {
                update.update().apply(item.orElse(null), update.key());
            }
        } catch (ApiException refused) {
            return new Vote.Refused(refused.error());
        }
        return new Vote.Accepted();
    }

    private static PartitionResponse.Got get(WriteTransaction.Write write, Partitions partitions) {
        PartitionRequest.Get get = new PartitionRequest.Get(write.key(), true, Optional.empty());
        return (PartitionResponse.Got) partitions.call(write.table().name(), write.key(), get);
    }

    private static PartitionResponse.Written carryOut(
            WriteTransaction.Write write, Partitions partitions) {
        if (write.change().isEmpty()) {
            int bytes = get(write, partitions).sizeBytes();
            return new PartitionResponse.Written(Optional.empty(), Optional.empty(), bytes, bytes);
        }
        PartitionRequest.Write request =
                new PartitionRequest.Write(
                        write.key(),
                        write.change().get(),
                        Optional.empty(),
                        write.images(),
                        write.images(),
                        false);
        return (PartitionResponse.Written)
                partitions.call(write.table().name(), write.key(), request);
    }

    ReadOutcome read(ReadTransaction transaction, Partitions partitions) {
        List<ReadOutcome.ItemResult> items = new ArrayList<>();
        List<Boolean> conflicts = new ArrayList<>();
        for (ReadTransaction.Read read : transaction.reads()) {
            PartitionRequest.Get get =
                    new PartitionRequest.Get(read.key(), true, read.projection());
            PartitionResponse.Got got =
                    (PartitionResponse.Got) partitions.call(read.table().name(), read.key(), get);
            items.add(new ReadOutcome.ItemResult(got.item(), got.sizeBytes()));
            conflicts.add(held.contains(read.key()));
        }
        return conflicts.contains(true)
                ? new ReadOutcome.Canceled(conflicts)
                : new ReadOutcome.Succeeded(items);
    }
}
