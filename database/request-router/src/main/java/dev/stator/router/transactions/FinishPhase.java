package dev.stator.router.transactions;

import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.TransactionId;
import dev.stator.router.transactions.LedgerRecord.Participant;
import dev.stator.router.transactions.TransactionPort.Reply;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The second phase of a transaction: sends the decision to every item until each has acknowledged
 * it. It is idempotent, and several routers may run it concurrently.
 */
final class FinishPhase {
    /** The maximum number of attempts for an item. After that it is left to recovery. */
    private static final int ROUNDS_MAX = 10;

    private static final long WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final TransactionPort port;
    private final TransactionId attempt;
    private final boolean commit;
    private final Consumer<Boolean> then;
    private final Map<Integer, Participant> unacknowledged = new LinkedHashMap<>();
    private int pending;
    private int rounds;

    /**
     * @param then receives whether all items have acknowledged the decision
     */
    FinishPhase(
            TransactionPort port, TransactionId attempt, boolean commit, Consumer<Boolean> then) {
        this.port = port;
        this.attempt = attempt;
        this.commit = commit;
        this.then = then;
    }

    void start(List<Participant> items) {
        for (int i = 0; i < items.size(); i++) {
            unacknowledged.put(i, items.get(i));
        }
        sendRound();
    }

    private void sendRound() {
        if (unacknowledged.isEmpty() || rounds++ >= ROUNDS_MAX) {
            then.accept(unacknowledged.isEmpty());
            return;
        }
        List<Integer> recipients = new ArrayList<>(unacknowledged.keySet());
        pending = recipients.size();
        for (Integer item : recipients) {
            Participant participant = Objects.requireNonNull(unacknowledged.get(item), "an item");
            port.call(
                    participant.table(),
                    participant.key(),
                    new PartitionRequest.Finish(participant.key(), attempt, commit),
                    reply -> onReply(item, reply));
        }
    }

    private void onReply(Integer item, Reply reply) {
        switch (reply) {
            // An item of a deleted table counts as finished.
            case Reply.Served(PartitionResponse.Finished _), Reply.Gone() ->
                    unacknowledged.remove(item);
            // After any other reply, the item may still be prepared.
            case Reply.Served _, Reply.Failed _ -> {}
        }
        if (--pending == 0) {
            if (unacknowledged.isEmpty()) {
                sendRound();
            } else {
                port.after(WAIT_NANOS, this::sendRound);
            }
        }
    }
}
