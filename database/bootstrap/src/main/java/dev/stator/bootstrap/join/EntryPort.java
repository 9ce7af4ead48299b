package dev.stator.bootstrap.join;

import dev.stator.model.Bytes;
import dev.stator.model.codec.MalformedEncodingException;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * The clock and the network of a node that enters a cluster. One owner calls the port, and runs all
 * callbacks. No method calls back before it returns. A callback that throws ends the start.
 */
public interface EntryPort {
    /** Returns the time of a monotonic clock. */
    long nanos();

    void after(long nanos, Continuation continuation);

    /**
     * Returns a sender of single messages to another node, which any thread may use. A message may
     * be lost.
     *
     * @throws MalformedEncodingException if the text is no address
     */
    Consumer<byte[]> senderTo(String name, String address);

    /** Sends a request that is answered on its connection. The reply may never come. */
    void ask(String name, String address, byte[] request, ResultHandler<Reply> then);

    /** Returns a random number from zero to below the bound. */
    int nextInt(int bound);

    /** Continues a start. */
    interface Continuation {
        void run() throws IOException;
    }

    /** Continues a start with a result. */
    interface ResultHandler<T> {
        void accept(T result) throws IOException;
    }

    /** The outcome of a request. */
    sealed interface Reply {
        record Answer(Bytes content) implements Reply {}

        /** The other node has closed the connection without an answer, as earlier versions do. */
        record HungUp() implements Reply {}

        record Unreachable(String reason) implements Reply {}
    }
}
