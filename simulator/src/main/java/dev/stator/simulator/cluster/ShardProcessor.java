package dev.stator.simulator.cluster;

import dev.stator.protocol.admission.ClientCalls;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message.PartitionAnswer;
import dev.stator.protocol.messages.Message.PartitionCall;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * The processor of a shard under a {@link CostModel}. It takes the calls of clients from the
 * server's own queue, one at a time, and is busy for what each costs.
 */
final class ShardProcessor {
    private record CallKey(Address caller, long callId) {}

    private final ProcessTime process;
    private final CostModel model;
    private final Consumer<Envelope> shard;
    private final SplittableRandom random;
    private final ClientCalls queue;

    /** The accounts of the calls that are begun. Never iterated. */
    private final Map<CallKey, Long> begun = new HashMap<>();

    /** The work that the processor has to do before it takes another call. */
    private long dueNanos;

    private boolean isBusy;

    ShardProcessor(
            ProcessTime process,
            SplittableRandom random,
            CostModel model,
            Consumer<Envelope> send,
            Consumer<Envelope> shard) {
        this.process = process;
        this.model = model;
        this.shard = shard;
        this.random = random;
        this.queue = new ClientCalls(Integer.MAX_VALUE, send);
    }

    void arriving(Envelope envelope, PartitionCall call) {
        queue.add(new ClientCalls.Arrival(envelope, call, 0, process.clockNanos()));
        wake();
    }

    void leaving(Envelope envelope) {
        queue.onSend(envelope);
        if (envelope.message() instanceof PartitionAnswer(long callId, var response)) {
            Long account = begun.remove(new CallKey(envelope.to(), callId));
            if (account != null) {
                var _ = spend(account, CostModel.toEnd(response));
                wake();
            }
        }
    }

    void onTick() {
        queue.onTick(process.clockNanos());
        wake();
    }

    private void wake() {
        if (!isBusy) {
            isBusy = true;
            process.after(0, this::work);
        }
    }

    private void work() {
        while (dueNanos == 0 && queue.hasWork()) {
            Envelope next = queue.next(process.clockNanos());
            if (next != null && next.message() instanceof PartitionCall call) {
                long account = call.tenant().account();
                begun.put(new CallKey(next.from(), call.callId()), account);
                queue.took(spend(account, CostModel.toBegin(call.request())));
                shard.accept(next);
            }
        }
        isBusy = dueNanos > 0;
        if (isBusy) {
            process.after(dueNanos, this::work);
            dueNanos = 0;
        }
    }

    /** Returns the time that a real processor would take, between 0.5 and 1.5 times the mean. */
    private long spend(long account, long meanNanos) {
        long nanos = meanNanos / 2 + random.nextLong(meanNanos);
        dueNanos += nanos * model.slowdown();
        model.use(account, nanos * model.slowdown());
        return nanos;
    }
}
