package dev.stator.tools.poweroff;

import dev.stator.tools.client.WaitingClient;
import dev.stator.tools.cluster.FindingException;
import java.io.IOException;
import java.util.List;

/** Reads the stream while faults happen, through one node after the other. */
final class StreamClient implements Client {
    private static final long PAUSE_MILLIS = 200;

    private final StreamReader reader;
    private final List<WaitingClient> nodes;
    private int readings;

    StreamClient(StreamReader reader, List<WaitingClient> nodes) {
        this.reader = reader;
        this.nodes = nodes;
    }

    @Override
    public long step() throws FindingException, InterruptedException {
        try {
            reader.read(nodes.get(readings++ % nodes.size()));
        } catch (IOException e) {
            // Faults explain it. The check at the end of the round requires that the stream can be
            // read.
        }
        return PAUSE_MILLIS;
    }
}
