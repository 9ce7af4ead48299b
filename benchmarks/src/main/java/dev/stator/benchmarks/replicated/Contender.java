package dev.stator.benchmarks.replicated;

import java.io.IOException;

/** A system under test that replicates writes durably. Each round opens a new instance. */
interface Contender extends AutoCloseable {

    /**
     * Starts a write of the item with that number. A writer has one write in flight. Its outcome is
     * reported, on any thread, to the {@link Outcomes} with which the contender was opened.
     */
    void write(int writer, int item);

    @Override
    void close() throws IOException;

    /** Receives the outcomes of writes. */
    interface Outcomes {
        /** Two of three copies are durable. */
        void acknowledged(int writer);

        /** The write has failed, or its outcome is unknown. */
        void failed(int writer, String reason);
    }
}
