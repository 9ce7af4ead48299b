package dev.stator.tools.poweroff;

import dev.stator.tools.client.BlockingClient;
import dev.stator.tools.cluster.ViolationException;
import java.io.IOException;
import java.util.List;

/** Reads the stream while faults happen, through one node after the other. */
final class StreamClient implements LoadClient {
    private static final long PAUSE_MILLIS = 200;

    private final StreamReader reader;
    private final List<BlockingClient> nodes;
    private int readings;

    StreamClient(StreamReader reader, List<BlockingClient> nodes) {
        this.reader = reader;
        this.nodes = nodes;
    }

    @Override
    public long step() throws ViolationException, InterruptedException {
        try {
            reader.read(nodes.get(readings++ % nodes.size()));
        } catch (IOException e) {
            // Faults explain it. The check at the end of the round requires that the stream can be
            // read.
        }
        return PAUSE_MILLIS;
    }
}
