package dev.stator.benchmarks.replicated;

import dev.stator.tools.floor.BareLog;
import java.io.IOException;
import java.nio.file.Path;

/** The baseline contender: it appends the payloads to a {@link BareLog}, and does nothing else. */
final class BareWrites implements Contender {
    private final WriteLoad load;
    private final BareLog log;
    private final BareLog.WriteCallback[] outcomes;

    BareWrites(Path directory, WriteLoad load, Outcomes outcomes) throws IOException {
        this.load = load;
        this.outcomes = new BareLog.WriteCallback[load.writers()];
        for (int i = 0; i < this.outcomes.length; i++) {
            this.outcomes[i] = outcome(outcomes, i);
        }
        this.log = new BareLog(directory);
    }

    private static BareLog.WriteCallback outcome(Outcomes outcomes, int writer) {
        return new BareLog.WriteCallback() {
            @Override
            public void durable() {
                outcomes.acknowledged(writer);
            }

            @Override
            public void failed(String reason) {
                outcomes.failed(writer, reason);
            }
        };
    }

    @Override
    public void write(int writer, int item) {
        log.append(load.payload(item), outcomes[writer]);
    }

    @Override
    public void close() throws IOException {
        log.close();
    }
}
