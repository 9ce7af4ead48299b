package dev.stator.tools.gameday;

import dev.stator.tools.gameday.ScenarioResult.WriteCounts;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;

/** What the {@link MeasuredClients} call, and how their writes are checked. */
interface ScenarioWorkload {
    /** One attempt at a call, which may be retried. Every error is an IOException. */
    interface Attempt {
        void run() throws IOException, InterruptedException;
    }

    /** Returns a read; empty while there is nothing to read. */
    Optional<Attempt> read();

    Attempt write();

    /** Reads the table while no client writes, and names some lost writes. */
    WriteCounts check(Consumer<String> note) throws IOException, InterruptedException;
}
