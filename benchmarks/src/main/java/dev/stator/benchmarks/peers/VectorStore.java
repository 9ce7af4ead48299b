package dev.stator.benchmarks.peers;

import dev.stator.tools.load.BenchException;
import java.io.IOException;
import java.util.List;

/** A server of {@link Vectors}, and its clients. One thread at a time uses a client. */
interface VectorStore extends AutoCloseable {
    int CLIENTS = 4;

    /** Starts the server, and returns its version once searches see all vectors. */
    String load(Programs programs) throws IOException, InterruptedException, BenchException;

    List<Vectors.Hit> search(int client, int query) throws IOException, InterruptedException;

    /** Tunes the server for that many busy clients. */
    default void tuneFor(int clients) throws IOException {}

    @Override
    void close() throws IOException;
}
