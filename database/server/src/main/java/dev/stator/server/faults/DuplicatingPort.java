package dev.stator.server.faults;

import dev.stator.consumers.triggers.FunctionPort;
import dev.stator.model.Bytes;
import dev.stator.router.consumertable.Mapping;
import dev.stator.server.faults.kinds.FaultKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** Calls a function a second time with a batch that it has handled, as Lambda may. */
record DuplicatingPort(FunctionPort functions, Faults faults) implements FunctionPort {
    /** The operation of Lambda that calls a function. */
    private static final String INVOKE = "Invoke";

    @Override
    public Runnable invoke(
            Mapping mapping, List<Bytes> records, Runnable sent, Consumer<Invocation> then) {
        Optional<Occasion> occasion =
                faults.occasion(
                        mapping.accountId(),
                        mapping.region(),
                        INVOKE,
                        mapping.stream().tableName());
        Occasion.Draw draw =
                occasion.flatMap(it -> it.draw(FaultKind.DUPLICATE_BATCH)).orElse(null);
        if (draw == null) {
            return functions.invoke(mapping, records, sent, then);
        }
        List<Bytes> kept = new ArrayList<>(records);
        String description =
                "Function %s got a batch of %d records again."
                        .formatted(mapping.settings().functionName(), records.size());
        // The records stay counted in the consumer's memory until the second call has sent them.
        AtomicReference<Runnable> abort = new AtomicReference<>();
        Consumer<Invocation> afterFirst =
                first -> {
                    if (first instanceof Invocation.Succeeded
                            && faults.isCurrent(mapping.accountId(), occasion.orElseThrow().plan())
                            && draw.inject(description)) {
                        // The batch is handled, however the second call ends.
                        abort.set(functions.invoke(mapping, kept, sent, _ -> then.accept(first)));
                    } else {
                        then.accept(first);
                    }
                };
        abort.set(functions.invoke(mapping, records, () -> {}, afterFirst));
        return () -> Objects.requireNonNull(abort.get()).run();
    }

    @Override
    public OptionalInt concurrency(String accountId, String functionName) {
        return functions.concurrency(accountId, functionName);
    }

    @Override
    public Encoder encoder(Mapping mapping) {
        return functions.encoder(mapping);
    }

    @Override
    public int callBytes(Mapping mapping) {
        return functions.callBytes(mapping);
    }

    @Override
    public void store(Mapping mapping, FailedBatch batch, Consumer<Optional<String>> then) {
        functions.store(mapping, batch, then);
    }
}
