package dev.stator.server.startup.join;

import dev.stator.bootstrap.join.EntryPort;
import dev.stator.model.Bytes;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.server.config.ConfigException;
import dev.stator.server.config.Endpoint;
import dev.stator.server.network.rpc.HandshakeSender;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The event loop on which a node forms or joins its cluster. The starting thread runs it until the
 * node is a member, and a dedicated thread afterwards.
 */
final class EntryLoop implements EntryPort {
    /** Messages are dropped while this many events wait, and their senders retry. */
    private static final int EVENTS_MAX = 256;

    private record Timer(long atNanos, Continuation continuation) {}

    private final HandshakeSender sender;
    private final BlockingQueue<Continuation> events = new LinkedBlockingQueue<>();
    private final Queue<Timer> timers =
            new PriorityQueue<>((one, other) -> Long.signum(one.atNanos() - other.atNanos()));

    EntryLoop(HandshakeSender sender) {
        this.sender = sender;
    }

    /** Queues the handling of a message. Any thread may call it. */
    void offer(Continuation message) {
        if (events.size() < EVENTS_MAX) {
            events.add(message);
        }
    }

    /**
     * Drops the queued messages. Call it only while no request is in flight, because a reply would
     * be dropped too.
     */
    void dropMessages() {
        events.clear();
    }

    /** Waits for the next event or timer, and runs it. A queued reply runs before its timeout. */
    void runNext() throws IOException, InterruptedException {
        Timer first = timers.peek();
        Continuation event =
                first == null
                        ? events.take()
                        : events.poll(first.atNanos() - nanos(), TimeUnit.NANOSECONDS);
        (event != null ? event : timers.remove().continuation()).run();
    }

    @Override
    public long nanos() {
        return System.nanoTime();
    }

    @Override
    public void after(long nanos, Continuation continuation) {
        timers.add(new Timer(nanos() + nanos, continuation));
    }

    /** Resolves the host name each time, because its DNS record may be new. */
    @Override
    public Consumer<byte[]> senderTo(String name, String address) {
        try {
            InetSocketAddress resolved = Endpoint.parse(address).resolve();
            return message -> sender.send(name, resolved, message);
        } catch (ConfigException e) {
            throw new MalformedEncodingException(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void ask(String name, String address, byte[] request, ResultHandler<Reply> then) {
        // A host name may be slow to resolve, which must not delay the other requests.
        var _ =
                CompletableFuture.supplyAsync(
                                Endpoint.parse(address)::resolve, Thread::startVirtualThread)
                        .thenCompose(resolved -> sender.ask(name, resolved, request))
                        .thenApply(answer ->
                                answer.<Reply>map(bytes -> new Reply.Answer(Bytes.wrap(bytes)))
                                        .orElseGet(Reply.HungUp::new))
                        .exceptionally(failure -> new Reply.Unreachable(failure.toString()))
                        .thenAccept(reply -> events.add(() -> then.accept(reply)));
    }

    @Override
    public int nextInt(int bound) {
        return ThreadLocalRandom.current().nextInt(bound);
    }
}
