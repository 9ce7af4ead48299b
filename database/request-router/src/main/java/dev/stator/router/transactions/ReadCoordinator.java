package dev.stator.router.transactions;

import dev.stator.model.error.ApiError;
import dev.stator.model.error.Messages;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse.Conflict;
import dev.stator.protocol.items.PartitionResponse.GotVersion;
import dev.stator.protocol.items.PartitionResponse.Refused;
import dev.stator.router.transactions.LedgerRecord.Participant;
import dev.stator.router.transactions.ReadOutcome.ItemResult;
import dev.stator.router.transactions.ReadTransaction.Read;
import dev.stator.router.transactions.TransactionPort.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads a consistent snapshot of several items, without writing anything (ATC'23, section 3.4).
 *
 * <p>It reads all items in rounds. If two consecutive rounds find the same versions, all items had
 * these versions at every time between the two. A prepared item restarts the comparison, because
 * its transaction may already have changed another of the items.
 */
final class ReadCoordinator {
    /** The maximum number of rounds. A read needs at least two. */
    private static final int ROUNDS_MAX = 8;

    private static final long WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final TransactionPort port;
    private final TransactionRecovery recovery;
    private final ReadTransaction transaction;
    private final TransactionCaller caller;
    private final Consumer<ReadOutcome> then;
    private List<GotVersion> before = List.of();
    private List<@Nullable Reply> replies = new ArrayList<>();
    private int pending;
    private int rounds;

    ReadCoordinator(
            TransactionPort port,
            TransactionRecovery recovery,
            ReadTransaction transaction,
            TransactionCaller caller,
            Consumer<ReadOutcome> then) {
        this.port = port;
        this.recovery = recovery;
        this.transaction = transaction;
        this.caller = caller;
        this.then = then;
    }

    void start() {
        rounds++;
        replies = new ArrayList<>();
        pending = transaction.reads().size();
        for (int i = 0; i < transaction.reads().size(); i++) {
            replies.add(null);
        }
        for (int i = 0; i < transaction.reads().size(); i++) {
            Read read = transaction.reads().get(i);
            int item = i;
            caller.call(
                    read.table().id(),
                    read.key(),
                    new PartitionRequest.ReadVersion(read.key(), read.projection()),
                    reply -> onReply(item, reply));
        }
    }

    private void onReply(int item, Reply reply) {
        replies.set(item, reply);
        if (reply instanceof Reply.Served(Conflict conflict) && conflict.stalled()) {
            Read read = transaction.reads().get(item);
            recovery.resolve(new Participant(read.table().id(), read.key()), conflict.with());
        }
        if (--pending == 0) {
            roundDone();
        }
    }

    private void roundDone() {
        List<GotVersion> versions = new ArrayList<>();
        List<Boolean> conflicts = new ArrayList<>();
        for (Reply reply : replies) {
            switch (reply) {
                case Reply.Served(GotVersion version) -> {
                    versions.add(version);
                    conflicts.add(false);
                }
                case Reply.Served(Conflict _) -> conflicts.add(true);
                case Reply.Served(Refused(ApiError error, var _)) -> {
                    then.accept(new ReadOutcome.Failed(error));
                    return;
                }
                case Reply.Failed(ApiError error, var _) -> {
                    then.accept(new ReadOutcome.Failed(error));
                    return;
                }
                case Reply.Gone() -> {
                    then.accept(
                            new ReadOutcome.Failed(
                                    new ApiError.ResourceNotFound(Messages.RESOURCE_NOT_FOUND)));
                    return;
                }
                case Reply.Served(var other) ->
                        throw new IllegalStateException("to a read of a version: " + other);
                case null -> throw new IllegalStateException("a read without an answer");
            }
        }
        if (versions.size() < replies.size()) {
            before = List.of();
            retryOrCancel(conflicts);
        } else if (isSame(versions)) {
            then.accept(
                    new ReadOutcome.Succeeded(
                            versions.stream()
                                    .map(each -> new ItemResult(each.item(), each.sizeBytes()))
                                    .toList()));
        } else {
            List<Boolean> changed = changedSince(versions);
            before = versions;
            if (rounds < ROUNDS_MAX) {
                start();
            } else {
                then.accept(new ReadOutcome.Canceled(changed));
            }
        }
    }

    private void retryOrCancel(List<Boolean> conflicts) {
        if (rounds < ROUNDS_MAX) {
            port.after(WAIT_NANOS * rounds, this::start);
        } else {
            then.accept(new ReadOutcome.Canceled(conflicts));
        }
    }

    private boolean isSame(List<GotVersion> versions) {
        return !before.isEmpty() && !changedSince(versions).contains(true);
    }

    private List<Boolean> changedSince(List<GotVersion> versions) {
        List<Boolean> changed = new ArrayList<>();
        for (int i = 0; i < versions.size(); i++) {
            changed.add(
                    before.isEmpty()
                            || before.get(i).exists() != versions.get(i).exists()
                            || before.get(i).versionMicros() != versions.get(i).versionMicros());
        }
        return changed;
    }
}
