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
 * The outgoing connection to one other node. It is opened when there is a message to send, and
 * reopened after a loss. Messages flow one way: the other node answers over its own connection.
 *
 * <pre>
 *  idle ──a message──► connecting ──connected──► handshake ──accepted──► open
 *   ▲                      │ failed                 │ refused, closed      │ closed
 *   └───after a pause──────┴────────────────────────┴──────────────────────┘
 * </pre>
 *
 * <p>A {@linkplain #redial handshake from the other node} ends a pause early, and replaces an
 * attempt that is still connecting.
 *
 * <p>Messages are queued in the {@link Outbox} only while the connection is open. Otherwise they
 * are dropped and counted: the protocol tolerates loss, and a long queue would only add delay.
 */
final class RpcPeer {
    private static final Logger LOG = LoggerFactory.getLogger(RpcPeer.class);

    private static final int CONNECT_MILLIS_MAX = 2_000;

    /** How long the last answers of a stopped node may still be in flight. */
    private static final long ANSWERS_MILLIS_MAX = 200;

    /**
     * Bounds the bytes handed to the socket. Messages that stay in the outbox can still be
     * overtaken.
     */
    private static final WriteBufferWaterMark SOCKET_BYTES =
            new WriteBufferWaterMark(64 << 10, 256 << 10);

    /** The other node's addresses. After a failure the next one is tried. */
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

    /** The feature level that the other node has offered on the open connection. */
    private volatile int level = FeatureLevel.FIRST;

    // Owned by the event loop.

    /**
     * The connection to a node that is about to stop. Messages that are already queued are still
     * sent.
     */
    private @Nullable Channel stopping;

    private final ConnectBackoff backoff = new ConnectBackoff();

    /** The end of the latest pause. */
    private @Nullable Future<?> pauseEnd;

    /** Whether the present attempt is being closed to make way for another one. */
    private boolean skipsPause;

    private String lastRefusal = "";

    /**
     * The other node's last known name. A removed node is no longer listed, but must be reached to
     * learn of its removal.
     */
    private String name = "";

    /** Whether the next attempt is without TLS, because TLS is optional and has just failed. */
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

    /** Sets the addresses for later connections. */
    void setAddresses(List<InetSocketAddress> changed) {
        addresses = List.copyOf(changed);
    }

    /** The handshake and the feature levels that each new connection sends first. */
    @SuppressWarnings("ArrayRecordComponent") // Sent, never compared.
    record Preamble(NodeId to, byte[] handshake, AnnouncedLevels levels) {}

    /** Receives the failures of the connection, on its event loop. */
    interface ConnectionListener {
        void disconnected();

        /** Reports that the other node knows incarnations of this node that its directory lacks. */
        void onStaleCopy(String reason);

        /** Reports that the other node is connected to a second process that runs as this node. */
        default void onDuplicateProcess(String reason) {}
    }

    /**
     * Queues a message, which is sent after the next {@link #wakeUp} at the latest. Any thread may
     * call it.
     *
     * @return false if the message will certainly not arrive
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
     * Adds a message to the outbox. If the connection was lost since the caller's check, the
     * message's loss is reported as a disconnection.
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

    /**
     * Returns the feature level that the other node offers, or the first level while it is
     * unreachable.
     */
    int level() {
        return open == null ? FeatureLevel.FIRST : level;
    }

    /**
     * Returns the level that the other node offers; the highest while nothing can be sent to it.
     */
    int readsUpTo() {
        return open == null ? FeatureLevel.HIGHEST : level;
    }

    /** Notifies the other node that a higher feature level is in force. */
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

    /** Returns the number of messages that were certainly not sent. */
    long dropped() {
        return dropped.get();
    }

    long queuedBytes() {
        return outbox.queuedBytes();
    }

    /** Starts sending the queued messages. Any thread may call it. */
    void wakeUp() {
        if (outbox.queuedBytes() > 0 && !draining.get() && draining.compareAndSet(false, true)) {
            loop.execute(this::drain);
        }
    }

    /** Writes while the socket is writable. It runs again when the socket becomes writable. */
    private void drain() {
        draining.set(false);
        Channel channel = open == null ? stopping : open;
        if (channel == null) {
            if (dropQueued()) {
                listener.disconnected(); // They were queued after the disconnection was reported.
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

    /** Drops the queued messages, and returns whether there were any. */
    private boolean dropQueued() {
        int count = outbox.clear();
        dropped.addAndGet(count);
        return count > 0;
    }

    /** Connects now, unless the connection is open. Any thread may call it. */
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
            skipsPause = true; // TCP would retransmit a lost SYN only after a second.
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
        // Resolve each time, because the address may have changed. The lookup must not block a
        // shared thread.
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

    /** Adds TLS to the pipeline, if this attempt uses it. */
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

    @SuppressWarnings("NonAtomicVolatileUpdate") // Only the event loop writes it.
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

    /**
     * The connecting end. It sends the handshake, waits to be accepted, and then sends messages.
     */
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

        /**
         * Stops accepting messages for a node that is about to stop. That node still answers the
         * earlier requests.
         */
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

        /** Logs a refusal, unless it repeats the previous one. */
        private void logRefusal(String reason) {
            if (!reason.equals(lastRefusal)) {
                lastRefusal = reason;
                LOG.warn("{} refuses messages from this node: {}", address, reason);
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

        /**
         * Reports the disconnection. After a clean stop it waits first, because the last answers
         * may still be in flight on another connection.
         */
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
                // The server verifies the client's certificate last (RFC 8446, section 2).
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
