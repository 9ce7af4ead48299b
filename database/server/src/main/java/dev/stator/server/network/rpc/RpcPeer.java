package dev.stator.server.network.rpc;

import dev.stator.protocol.clock.ClockComparison;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.replication.GroupId;
import dev.stator.replication.NodeId;
import dev.stator.server.network.rpc.RpcFrames.Frame;
import dev.stator.server.network.transport.SocketTransport;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.SocketChannel;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The way to one other node: a connection that is opened when there is something to send, and again
 * after it was lost.
 *
 * <pre>
 *  idle ──a message──► connecting ──connected──► greeting ──accepted──► open
 *   ▲                      │ failed                 │ refused, closed     │ closed
 *   └───after a pause──────┴────────────────────────┴─────────────────────┘
 * </pre>
 *
 * <p>A {@linkplain #redial greeting of the other node} cuts a pause short, and replaces an attempt
 * that is still connecting.
 *
 * <p>What cannot be sent now is dropped and counted: the protocol tolerates loss, and a long queue
 * would only make it late. While the connection is open messages wait in the {@link Outbox}.
 */
final class RpcPeer {
    private static final Logger LOG = LoggerFactory.getLogger(RpcPeer.class);

    private static final int CONNECT_MILLIS_MAX = 2_000;

    /** For how long the last answers of a node that has stopped may be on their way. */
    private static final long ANSWERS_MILLIS_MAX = 200;

    /** Bytes that the socket is given at once; what waits behind them can still be overtaken. */
    private static final WriteBufferWaterMark SOCKET_BYTES =
            new WriteBufferWaterMark(64 << 10, 256 << 10);

    /** Where the other node may be; the next one is tried where one fails. */
    private volatile List<InetSocketAddress> addresses;

    private volatile int failures;
    private final Preamble preamble;
    private final EventLoop loop;
    private final RpcTransport.Io io;
    private final ConnectionListener listener;

    private final Outbox outbox;
    private final AtomicLong dropped = new AtomicLong();
    private final AtomicBoolean connecting = new AtomicBoolean();
    private final AtomicBoolean draining = new AtomicBoolean();

    /** Threads that may have seen the connection open, and have not queued their message yet. */
    private final AtomicInteger adding = new AtomicInteger();

    private volatile @Nullable ChannelFuture lastAttempt;
    private volatile @Nullable Channel open;
    private volatile boolean closed;

    /** What the other node offers; of the connection that is open. */
    private volatile int level = FeatureLevel.FIRST;

    // Owned by the event loop.

    /**
     * The connection to a node that is about to stop. What was taken for it before still leaves.
     */
    private @Nullable Channel stopping;

    private final ConnectBackoff backoff = new ConnectBackoff();

    /** The end of the latest pause. */
    private @Nullable Future<?> pauseEnd;

    /** Whether the present attempt is being closed to make way for another one. */
    private boolean skipsPause;

    private String lastRefusal = "";

    /**
     * As it was known last: one that was taken out of the cluster has none, and is to hear of it.
     */
    private String name = "";

    /** TLS has just failed, and is not required. */
    private boolean plainNext;

    RpcPeer(
            List<InetSocketAddress> addresses,
            Preamble preamble,
            RpcTransport.Io io,
            Outbox outbox,
            ConnectionListener listener) {
        this.outbox = outbox;
        this.addresses = List.copyOf(addresses);
        this.preamble = preamble;
        this.loop = io.group().next();
        this.io = io;
        this.listener = listener;
    }

    /** The other node is there from the next connection on. */
    void setAddresses(List<InetSocketAddress> changed) {
        addresses = List.copyOf(changed);
    }

    /** What a connection begins with. */
    @SuppressWarnings("ArrayRecordComponent") // Sent, never compared.
    record Preamble(NodeId to, byte[] handshake, AnnouncedLevels levels) {}

    /** What becomes of the connection; called by the event loop. */
    interface ConnectionListener {
        void disconnected();

        /** The other node knows runs of this one that it has forgotten. */
        void onStaleCopy(String reason);

        /** The other node hears another process that runs as this node. */
        default void onDuplicateProcess(String reason) {}
    }

    /**
     * From any thread. The message leaves after the next {@link #wakeUp}, or before.
     *
     * @return false where it is certainly not going to arrive
     */
    boolean add(byte[] content, int length, SendOrder order) {
        if (open != null) {
            adding.incrementAndGet();
            try {
                if (open != null) {
                    return enqueue(content, length, order);
                }
            } finally {
                adding.decrementAndGet();
            }
        }
        dropped.incrementAndGet();
        connect();
        return false;
    }

    /**
     * The second half of sending. The connection may have been lost since the sender looked for it;
     * then the loss of the message is told like that of those before it.
     */
    boolean enqueue(byte[] content, int length, SendOrder order) {
        if (!outbox.add(content, length, order)) {
            dropped.incrementAndGet();
            return false;
        }
        return true;
    }

    /** See {@link Outbox#holdsBack}. */
    boolean holdsBack(GroupId group) {
        return outbox.holdsBack(group);
    }

    /** The feature level that the other node offers; the first while it cannot be reached. */
    int level() {
        return open == null ? FeatureLevel.FIRST : level;
    }

    /**
     * Returns the level that the other node offers; the highest while nothing can be sent to it.
     */
    int readsUpTo() {
        return open == null ? FeatureLevel.HIGHEST : level;
    }

    /** Tells the other node that a higher feature level is in force. */
    void announceLevels() {
        Channel channel = open;
        if (channel != null && level > FeatureLevel.FIRST) {
            channel.writeAndFlush(levels(channel));
        }
    }

    private ByteBuf levels(Channel channel) {
        return RpcFrames.of(
                channel.alloc(), RpcFrames.LEVELS, preamble.levels().toFrame().encode());
    }

    /** Messages that were certainly not sent. */
    long dropped() {
        return dropped.get();
    }

    long queuedBytes() {
        return outbox.queuedBytes();
    }

    /** What was added is to leave. From any thread. */
    void wakeUp() {
        if (outbox.queuedBytes() > 0 && !draining.get() && draining.compareAndSet(false, true)) {
            loop.execute(this::drain);
        }
    }

    /** Writes as much as the socket takes; it calls again when it takes more. */
    private void drain() {
        draining.set(false);
        Channel channel = open == null ? stopping : open;
        if (channel == null) {
            if (dropQueued()) {
                listener.disconnected(); // They were taken after the loss had been told.
            }
            return;
        }
        boolean written = false;
        while (channel.isWritable()) {
            ByteBuf batch = outbox.nextBatch(channel.alloc());
            if (batch == null) {
                break;
            }
            channel.write(batch, channel.voidPromise());
            written = true;
        }
        if (written) {
            channel.flush();
        }
    }

    /**
     * @return whether there was anything
     */
    private boolean dropQueued() {
        int count = outbox.clear();
        dropped.addAndGet(count);
        return count > 0;
    }

    /** Connects now, unless the connection is open. From any thread. */
    void redial() {
        if (open == null && !loop.isShuttingDown()) {
            loop.execute(this::endWaiting);
        }
    }

    private void endWaiting() {
        if (open != null) {
            return;
        }
        backoff.reset();
        ChannelFuture attempt = lastAttempt;
        if (pauseEnd != null && pauseEnd.cancel(false)) {
            connecting.set(false);
        } else if (attempt != null && !attempt.isDone() && attempt.channel().isRegistered()) {
            skipsPause = true; // TCP would repeat a lost SYN only after a second.
            attempt.channel().close();
        }
        connect();
    }

    private void connect() {
        if (closed || connecting.get() || !connecting.compareAndSet(false, true)) {
            return;
        }
        List<InetSocketAddress> known = addresses;
        InetSocketAddress address = known.get(Math.floorMod(failures, known.size()));
        if (!address.isUnresolved()) {
            connect(address);
            return;
        }
        // Each time, as a name may have got another address; not by a thread that others need.
        Thread.ofVirtual()
                .start(() ->
                        connect(new InetSocketAddress(address.getHostString(), address.getPort())));
    }

    private void connect(InetSocketAddress address) {
        if (address.isUnresolved()) {
            loop.execute(this::pauseAfterFailure);
            return;
        }
        ChannelFuture attempt =
                new Bootstrap()
                        .group(loop)
                        .channel(SocketTransport.of(loop).clientChannel())
                        .option(ChannelOption.TCP_NODELAY, true)
                        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS_MAX)
                        .option(ChannelOption.WRITE_BUFFER_WATER_MARK, SOCKET_BYTES)
                        .handler(
                                new ChannelInitializer<SocketChannel>() {
                                    @Override
                                    protected void initChannel(SocketChannel connection) {
                                        secure(connection);
                                        connection
                                                .pipeline()
                                                .addLast(
                                                        io.liveness().idleDetector(),
                                                        io.liveness().keepAliveHandler(),
                                                        new RpcFrames.Decoder(),
                                                        new Outbound(address));
                                    }
                                })
                        .connect(address);
        lastAttempt = attempt;
        attempt.addListener(done -> {
            if (!attempt.isSuccess()) {
                pauseAfterFailure();
            } else if (closed) {
                attempt.channel().close();
            }
        });
    }

    /** Adds nothing where there is no TLS. */
    private void secure(SocketChannel connection) {
        if (io.tls().isPresent() && !plainNext) {
            RpcTls tls = io.tls().get();
            tls.connect(connection.pipeline(), () -> peerName(tls));
        }
        plainNext = false;
    }

    private Optional<String> peerName(RpcTls tls) {
        tls.nameOf(preamble.to()).ifPresent(known -> name = known);
        return name.isEmpty() ? Optional.empty() : Optional.of(name);
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // By the event loop only.
    private void pauseAfterFailure() {
        if (skipsPause) {
            skipsPause = false;
            connecting.set(false);
            connect();
            return;
        }
        failures += plainNext ? 0 : 1; // The same address is tried without TLS.
        pauseBeforeNextAttempt();
    }

    private void pauseBeforeNextAttempt() {
        long pause = backoff.nextMillis();
        if (!loop.isShuttingDown()) {
            pauseEnd = loop.schedule(() -> connecting.set(false), pause, TimeUnit.MILLISECONDS);
        }
    }

    void close() {
        closed = true;
        Channel channel = open;
        if (channel != null) {
            channel.close();
        }
    }

    /** The connecting end: greets, waits to be accepted, and then only writes. */
    private final class Outbound extends SimpleChannelInboundHandler<Frame> {
        private final InetSocketAddress address;
        private boolean accepted;
        private Runnable stopClockReadings = () -> {};

        Outbound(InetSocketAddress address) {
            this.address = address;
        }

        @Override
        public void channelActive(ChannelHandlerContext ctx) {
            ctx.writeAndFlush(RpcFrames.whole(ctx, preamble.handshake()));
        }

        @Override
        protected void channelRead0(ChannelHandlerContext ctx, Frame frame) {
            if (frame.kind() == RpcFrames.STALE_COPY) {
                listener.onStaleCopy(new String(frame.content(), StandardCharsets.UTF_8));
                ctx.close();
            } else if (frame.kind() == RpcFrames.DUPLICATE) {
                listener.onDuplicateProcess(new String(frame.content(), StandardCharsets.UTF_8));
                ctx.close();
            } else if (frame.kind() == RpcFrames.REFUSED) {
                logRefusal(new String(frame.content(), StandardCharsets.UTF_8));
                ctx.close();
            } else if (frame.kind() == RpcFrames.ACCEPTED && !accepted) {
                accepted(ctx, AnnouncedLevels.LevelsFrame.decode(frame.content()));
            } else if (frame.kind() == RpcFrames.STOPPING && accepted) {
                sendLast(ctx);
            } else if (frame.kind() == RpcFrames.KEEP_ALIVE && accepted) {
                io.clocks().onAnswer(preamble.to(), frame.content());
            }
        }

        /** The other node answers what it has been asked, and is gone for all that comes later. */
        private void sendLast(ChannelHandlerContext ctx) {
            open = null;
            stopping = ctx.channel();
            sendLastOnceQueued(ctx);
        }

        /** The other node reads nothing behind the last frame, so no message may follow it. */
        private void sendLastOnceQueued(ChannelHandlerContext ctx) {
            if (!ctx.channel().isActive()) {
                return;
            }
            if (adding.get() > 0) {
                loop.schedule(() -> sendLastOnceQueued(ctx), 1, TimeUnit.MILLISECONDS);
                return;
            }
            ByteBuf batch = outbox.nextBatch(ctx.alloc());
            while (batch != null) {
                ctx.write(batch);
                batch = outbox.nextBatch(ctx.alloc());
            }
            ctx.writeAndFlush(RpcFrames.signal(ctx.alloc(), RpcFrames.LAST));
        }

        private void accepted(ChannelHandlerContext ctx, AnnouncedLevels.LevelsFrame announced) {
            String refusal =
                    AnnouncedLevels.refusal(announced.offered(), preamble.levels().inForce());
            if (!refusal.isEmpty()) {
                logRefusal("it is too old; " + refusal);
                ctx.close();
                return;
            }
            accepted = true;
            lastRefusal = "";
            backoff.reset();
            level = announced.offered();
            if (level > FeatureLevel.FIRST) {
                ctx.writeAndFlush(levels(ctx.channel()));
            }
            preamble.levels().raise(announced.inForce());
            open = ctx.channel();
            startClockReadings(ctx);
            if (closed) {
                ctx.close();
            }
        }

        private void startClockReadings(ChannelHandlerContext ctx) {
            var schedule =
                    ctx.executor()
                            .scheduleAtFixedRate(
                                    () ->
                                            ctx.writeAndFlush(
                                                    RpcFrames.of(
                                                            ctx.alloc(),
                                                            RpcFrames.KEEP_ALIVE,
                                                            io.clocks().readingFor(preamble.to()))),
                                    0,
                                    ClockComparison.SEND_EVERY_MILLIS,
                                    TimeUnit.MILLISECONDS);
            stopClockReadings = () -> schedule.cancel(false);
        }

        /** Once, however often it is tried again. */
        private void logRefusal(String reason) {
            if (!reason.equals(lastRefusal)) {
                lastRefusal = reason;
                LOG.warn("{} takes no messages from here: {}", address, reason);
            }
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext ctx) {
            if (accepted && ctx.channel().isWritable()) {
                drain();
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            open = null;
            boolean hasStopped = stopping != null;
            stopping = null;
            stopClockReadings.run();
            dropQueued();
            if (accepted) {
                pauseBeforeNextAttempt();
                reportDisconnected(hasStopped);
            } else {
                pauseAfterFailure();
            }
        }

        /** Answers come over another connection, and the last of them may still be on the way. */
        private void reportDisconnected(boolean hasStopped) {
            if (hasStopped && !loop.isShuttingDown()) {
                loop.schedule(listener::disconnected, ANSWERS_MILLIS_MAX, TimeUnit.MILLISECONDS);
            } else {
                listener.disconnected();
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (event instanceof PeerAuthenticator.TlsFailed) {
                plainNext = io.tls().filter(RpcTls::mayBePlain).isPresent();
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            if (!accepted && cause.getCause() instanceof SSLException refused) {
                // The other end looks at the certificate of this one last (RFC 8446, section 2).
                io.tls()
                        .ifPresent(tls -> {
                            tls.failed(address, PeerAuthenticator.reason(refused));
                            plainNext = tls.mayBePlain();
                        });
            }
            LOG.debug("connection to {} is closed: {}", address, cause.toString());
            ctx.close();
        }
    }
}
