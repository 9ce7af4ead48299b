package dev.stator.server.roles.triggers;

import dev.stator.consumers.triggers.FunctionPort.Invocation;
import dev.stator.model.Bytes;
import dev.stator.router.consumertable.Mapping;
import dev.stator.server.config.FunctionEntry;
import dev.stator.server.network.outbound.ClientConnection;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.SocketTimeoutException;
import java.util.Deque;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One invocation of a function. It blocks, and so runs on a virtual thread. It releases each record
 * that it has sent.
 */
final class FunctionCall implements ClientConnection.Upload {
    private static final int SEND_BUFFER_BYTES = 128 << 10;
    private static final Pattern INVOKE_ROUTE =
            Pattern.compile(".*/2015-03-31/functions/[^/]+/invocations/?");
    private static final Map<String, String> HEADERS =
            Map.of("Content-Type", "application/json", "X-Amz-Invocation-Type", "RequestResponse");
    private static final Invocation ABORTED =
            new Invocation.NotStarted(
                    "the function did not take the event while others waited for memory");

    private final FunctionEntry function;
    private final Mapping mapping;
    private final Runnable sent;
    private final int records;
    private final int length;

    /**
     * The unsent parts of the event. This and the other mutable fields are guarded by this object's
     * lock.
     */
    private final Deque<byte[]> parts;

    private @Nullable Thread thread;
    private boolean isAborted;

    /**
     * @param sent is run by the call's thread
     */
    @SuppressWarnings("JdkObsolete") // An ArrayDeque would keep its array for the whole call.
    FunctionCall(FunctionEntry function, Mapping mapping, List<Bytes> records, Runnable sent) {
        this.function = function;
        this.mapping = mapping;
        this.sent = sent;
        this.records = records.size();
        parts = new LinkedList<>(LambdaEvent.partsOf(records));
        length = parts.stream().mapToInt(part -> part.length).sum();
    }

    /** Aborts the call, unless the function may get the complete event. Any thread may call it. */
    synchronized void abort() {
        if (!parts.isEmpty()) {
            isAborted = true;
            parts.clear();
            if (thread != null) {
                thread.interrupt();
            }
        }
    }

    private synchronized boolean isAborted() {
        return isAborted;
    }

    private synchronized byte @Nullable [] nextPart() {
        return parts.poll();
    }

    @Override
    public int sendBufferBytes() {
        return SEND_BUFFER_BYTES;
    }

    @Override
    public int length() {
        return length;
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        for (int left = length; left > 0; ) {
            byte[] part = nextPart();
            if (part == null) {
                throw new InterruptedIOException("the call was cut off");
            }
            left -= part.length;
            if (left == 0) {
                sent.run();
            }
            out.write(part);
        }
    }

    /**
     * @param details gets why there is no answer, which may name the address and is for operators
     */
    Invocation run(ClientConnection connection, Consumer<String> details) {
        synchronized (this) {
            if (isAborted) {
                return ABORTED;
            }
            thread = Thread.currentThread();
        }
        Map<String, String> headers = new TreeMap<>(HEADERS);
        new CallSignature(function.target(), "lambda", mapping.region())
                .addTo(headers, unsentParts());
        headers.put("Accept-Encoding", "identity"); // It is not signed, since proxies change it.
        if (mapping.settings().retriesMax() == 0) {
            // A kept connection may be closed just as the only attempt is sent.
            connection.close();
            headers.put("Connection", "close");
        }
        connection.probe();
        FunctionAnswer answer =
                new FunctionAnswer(
                        INVOKE_ROUTE.matcher(function.target().url().getRawPath()).matches(),
                        mapping.settings().reportsItemFailures(),
                        records);
        try {
            Invocation outcome = connection.post(headers, this, answer);
            if (outcome instanceof Invocation.NotStarted(String cause)) {
                connection.avoidAddress();
                details.accept(cause);
            }
            return outcome;
        } catch (IOException e) {
            if (isAborted()) {
                return ABORTED;
            }
            details.accept(e.toString());
            if (!connection.hasConnected()) {
                return new Invocation.NotStarted(ConnectFailures.causeOf("the function", e));
            }
            if (answer.refusal().isPresent()) {
                return answer.refusal().get(); // Only the body of the refusal is broken.
            }
            return switch (e) {
                case SocketTimeoutException _ ->
                        new Invocation.Unanswered(
                                "the function did not answer within "
                                        + function.timeout().toSeconds()
                                        + " s");
                case ClientConnection.TooLongException _ ->
                        new Invocation.Failed("the function's answer is larger than 6 MiB");
                case ClientConnection.HeadersTooLongException _ ->
                        new Invocation.Failed(
                                "the headers of the function's answer are larger than 64 KiB");
                default ->
                        new Invocation.Unanswered(
                                "the function closed the connection, or its answer is not valid HTTP");
            };
        }
    }

    private synchronized List<byte[]> unsentParts() {
        return List.copyOf(parts);
    }
}
