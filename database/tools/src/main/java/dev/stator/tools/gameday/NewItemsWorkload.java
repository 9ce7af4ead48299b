package dev.stator.tools.gameday;

import dev.stator.tools.gameday.ScenarioResult.WriteCounts;
import java.io.IOException;
import java.util.BitSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;

/** Writes new items, and reads the newest acknowledged one. */
record NewItemsWorkload(ConnectionPool connections, AcknowledgedWrites writes)
        implements ScenarioWorkload {
    @Override
    public Attempt write() {
        int number = writes.next();
        return () -> {
            connections.ask("PutItem", MeasuredClients.writeRequest(key(number), number, ""));
            writes.acknowledge(number);
        };
    }

    @Override
    public Optional<Attempt> read() {
        return writes.newest().stream().mapToObj(this::read).findAny();
    }

    private Attempt read(int number) {
        return () -> {
            if (!MeasuredClients.numberAt(connections, key(number))
                    .equals(OptionalInt.of(number))) {
                writes.markLost(number);
            }
        };
    }

    private static String key(int number) {
        return "write-" + number;
    }

    @Override
    public WriteCounts check(Consumer<String> note) throws IOException, InterruptedException {
        BitSet stored = new BitSet();
        MeasuredClients.numbers(connections)
                .forEach((key, number) -> {
                    if (key.equals(key(number))) {
                        stored.set(number);
                    }
                });
        WriteCounts found = writes.compare(stored);
        writes.examples(stored).forEach(note);
        return found;
    }
}
