package dev.stator.tools.gameday;

import dev.stator.tools.gameday.ScenarioResult.Writes;
import java.io.IOException;
import java.util.BitSet;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;

/** Writes new items, and reads the newest acknowledged one. */
record NewItems(Connections connections, AcknowledgedWrites writes) implements Workload {
    @Override
    public Attempt write() {
        int number = writes.next();
        return () -> {
            connections.ask("PutItem", Clients.writeRequest(key(number), number, ""));
            writes.acknowledge(number);
        };
    }

    @Override
    public Optional<Attempt> read() {
        return writes.newest().stream().mapToObj(this::read).findAny();
    }

    private Attempt read(int number) {
        return () -> {
            if (!Clients.numberAt(connections, key(number)).equals(OptionalInt.of(number))) {
                writes.miss(number);
            }
        };
    }

    private static String key(int number) {
        return "write-" + number;
    }

    @Override
    public Writes check(Consumer<String> note) throws IOException, InterruptedException {
        BitSet stored = new BitSet();
        Clients.numbers(connections)
                .forEach((key, number) -> {
                    if (key.equals(key(number))) {
                        stored.set(number);
                    }
                });
        Writes found = writes.compare(stored);
        writes.examples(stored).forEach(note);
        return found;
    }
}
