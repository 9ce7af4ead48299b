package dev.stator.server.network.rpc;

import dev.stator.bootstrap.formation.Handshake;
import dev.stator.bootstrap.formation.StartCheckMessage;
import dev.stator.bootstrap.formation.StartCheckMessage.Activity;
import dev.stator.bootstrap.identity.IncarnationHistory;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.MessageCodec;
import dev.stator.protocol.messages.MetadataMessage;
import dev.stator.replication.NodeId;
import dev.stator.server.network.rpc.RpcFrames.BadFrameException;
import dev.stator.server.network.rpc.RpcFrames.Frame;
import dev.stator.server.network.transport.SocketTransport;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts connections from other nodes, and delivers their messages. Addresses can be reused and
 * data directories copied, so each connection is checked before any of its messages is delivered:
 *
 * <ol>
 *   <li>Its handshake must name this cluster and this node, and have the same number of shards.
 *       That fails if this address was given to a new node, or this node's directory was replaced.
 *   <li>From {@link FeatureLevel#START_CHECK} on, no other incarnation of the sender may still be
 *       sending.
 *   <li>The {@link PeerAdmission} must record the sender's incarnation durably. It refuses a stale
 *       copy.
 * </ol>
 *
 * <p>Accepting a connection closes that of the sender's earlier incarnation. A bootstrap connection
 * skips these steps: it carries one request, and is then closed.
 *
 * <p>With TLS, an unlisted node may send only the list of nodes and the list of its replicas. So a
 * node that was cut off while all others were replaced learns of the new ones, and a node that was
 * removed meanwhile learns of its removal.
 */
public final class RpcServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RpcServer.class);

    /**
     * The most distinct refusals that are logged. Each is logged once, however often the node
     * retries.
     */
    private static final int REFUSALS_LOGGED_MAX = 1_000;

    /**
     * The longest time for which a hanging peer delays a stop. Messages in flight take far less.
     */
    private static final long DRAIN_MILLIS_MAX = 1_000;

    private final Set<String> refusalsLogged = ConcurrentHashMap.newKeySet();
    private final Optional<RpcTls> tls;
    private final WallClocks clocks;
    private final Channel listener;
    private volatile @Nullable Membership membership;
    private volatile int shards = 1;
    private volatile Consumer<byte[]> onHandshake = handshake -> {};
    private volatile Function<String, CompletableFuture<StartCheckMessage>> onStartCheck =
            _ -> CompletableFuture.completedFuture(new StartCheckMessage.InNoCluster());

    /** This node's identity in its cluster, and the receiver of its messages. */
    private record Membership(
            UUID cluster,
            NodeId self,
            PeerAdmission admission,
            ObjIntConsumer<Envelope> receiver,
            AnnouncedLevels levels) {}

    /** Decides whether another node may take part; called by a thread that may wait for a disk. */
    public interface PeerAdmission {
        /**
         * @return false if the node is a stale copy: its history lacks incarnations that are known
         *     here
         * @throws IOException if its incarnation could not be recorded; the node may retry
         */
        boolean admit(NodeId node, IncarnationHistory incarnations) throws IOException;
    }

    /** The latest connection from each node. That of a new incarnation replaces it. */
    private final Map<NodeId, InboundConnection> connections = new ConcurrentHashMap<>();

    private record InboundConnection(
            Channel channel,
            IncarnationHistory incarnations,
            DrainState drainState,
            ActivityMonitor monitor) {}

    /** Tracks the draining of a connection, which lets it close without losing a message. */
    private static final class DrainState {
        private volatile boolean isSupported;
        private final CompletableFuture<Void> lastReceived = new CompletableFuture<>();
    }

    /** Starts to listen. No message is accepted until the handlers are set. */
    public RpcServer(InetSocketAddress address, RpcTransport.Io io) throws IOException {
        this.tls = io.tls();
        this.clocks = io.clocks();
        ServerBootstrap bootstrap =
                new ServerBootstrap()
                        .group(io.group())
                        .channel(SocketTransport.of(io.group()).serverChannel())
                        .option(ChannelOption.SO_REUSEADDR, true)
                        .childOption(ChannelOption.TCP_NODELAY, true)
                        .childHandler(
                                new ChannelInitializer<SocketChannel>() {
                                    @Override
                                    protected void initChannel(SocketChannel channel) {
                                        tls.ifPresent(
                                                security -> security.accept(channel.pipeline()));
                                        channel.pipeline()
                                                .addLast(
                                                        io.liveness().idleDetector(),
                                                        io.liveness().keepAliveHandler(),
                                                        new RpcFrames.Decoder(),
                                                        new Inbound(channel));
                                    }
                                });
        try {
            this.listener = bootstrap.bind(address).sync().channel();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while binding", e);
        } catch (
                Exception e) { // Netty throws the cause of a failed bind unchecked, whatever it is.
            if (e instanceof IOException cause) {
                throw cause;
            }
            throw new IOException("cannot listen on " + address, e);
        }
    }

    public InetSocketAddress address() {
        return (InetSocketAddress) listener.localAddress();
    }

    /** Returns the number of nodes that are connected with TLS, or without it. */
    public int connections(boolean secured) {
        return (int)
                connections.values().stream()
                        .filter(held -> RpcTls.isSecured(held.channel()) == secured)
                        .count();
    }

    /** Sets the receiver of bootstrap handshakes. It runs on an event loop. */
    public void onHandshake(Consumer<byte[]> receiver) {
        onHandshake = receiver;
    }

    /**
     * Sets the function that answers a start check request, given the starting node's name. It runs
     * on an event loop.
     */
    public void onStartCheck(Function<String, CompletableFuture<StartCheckMessage>> answerer) {
        onStartCheck = answerer;
    }

    /** Finds out whether another node is sending to this one, within two seconds. */
    public CompletableFuture<Activity> activityOf(NodeId node) {
        InboundConnection connection = connections.get(node);
        return connection == null
                ? CompletableFuture.completedFuture(Activity.DISCONNECTED)
                : connection.monitor().observe();
    }

    /**
     * Sets this node's identity, and the receiver of its messages and their lengths. The receiver
     * runs on an event loop.
     */
    public void onMessage(
            UUID cluster, NodeId self, PeerAdmission admission, ObjIntConsumer<Envelope> receiver) {
        onMessage(cluster, self, admission, receiver, new AnnouncedLevels());
    }

    /** Sets the identity and the receiver, and also the feature levels that the node announces. */
    public void onMessage(
            UUID cluster,
            NodeId self,
            PeerAdmission admission,
            ObjIntConsumer<Envelope> receiver,
            AnnouncedLevels levels) {
        membership = new Membership(cluster, self, admission, receiver, levels);
    }

    /**
     * Sets this node's number of shards, which is one by default. Call it before messages are
     * accepted.
     */
    public void setShards(int count) {
        shards = count;
    }

    private final class Inbound extends SimpleChannelInboundHandler<Frame> {
        private final MessageAssembler assembler = new MessageAssembler();
        private final DrainState drainState = new DrainState();
        private final ActivityMonitor monitor;
        private @Nullable RpcHandshake handshake;
        private @Nullable Membership accepted;

        /**
         * The frames that arrived together with the handshake. Reading pauses until the connection
         * is accepted.
         */
        private final Queue<Frame> early = new ArrayDeque<>();

        private boolean closing;

        /**
         * Whether the sender has announced its feature levels, or is known to run the first
         * release.
         */
        private boolean levelKnown;

        /** Whether the sender was missing from the list of nodes at its last message. */
        private boolean isUnlisted;

        Inbound(Channel channel) {
            this.monitor = new ActivityMonitor(channel);
        }

        @Override
        protected void channelRead0(ChannelHandlerContext ctx, Frame frame) {
            monitor.frameArrived();
            if (closing) {
                return; // This frame was read together with the one that caused the close.
            }
            RpcHandshake known = handshake;
            Membership own = accepted;
            if (known == null) {
                receiveHandshake(ctx, frame);
            } else if (known instanceof RpcHandshake.ForBootstrap) {
                receiveBootstrap(ctx, frame.content());
            } else if (known instanceof RpcHandshake.ForMessages messages) {
                if (own == null) {
                    early.add(frame);
                } else {
                    receive(ctx, frame, messages, own);
                }
            }
        }

        private void receiveBootstrap(ChannelHandlerContext ctx, byte[] content) {
            String identityError =
                    RpcTls.identityError(
                            ctx.channel(), () -> Optional.of(Handshake.senderOf(content)));
            if (!identityError.isEmpty()) {
                tls.ifPresent(security ->
                        security.refused().add(ctx.channel().remoteAddress(), identityError));
                close(ctx);
            } else if (StartCheckMessage.isRequest(content)) {
                answerStartCheck(ctx, Handshake.senderOf(content));
            } else {
                onHandshake.accept(content);
                close(ctx);
            }
        }

        private void answerStartCheck(ChannelHandlerContext ctx, String name) {
            closing = true;
            var _ =
                    onStartCheck
                            .apply(name)
                            .thenAccept(answer ->
                                    ctx.writeAndFlush(RpcFrames.whole(ctx, answer.encode()))
                                            .addListener(ChannelFutureListener.CLOSE));
        }

        private void receive(
                ChannelHandlerContext ctx,
                Frame frame,
                RpcHandshake.ForMessages messages,
                Membership own) {
            if (frame.kind() == RpcFrames.LEVELS
                    || (!levelKnown && frame.kind() != RpcFrames.KEEP_ALIVE)) {
                receiveLevels(ctx, frame, messages, own);
            }
            if (closing || frame.kind() == RpcFrames.LEVELS) {
                return;
            }
            if (frame.kind() == RpcFrames.LAST) {
                drainState.lastReceived.complete(null);
                return;
            }
            if (frame.kind() == RpcFrames.KEEP_ALIVE) {
                if (!isUnlisted) {
                    answerClockReading(ctx, clocks.onReading(messages.from(), frame.content()));
                }
                return;
            }
            byte[] content = assembler.add(frame);
            if (content == null) {
                return;
            }
            Envelope envelope = MessageCodec.decode(content);
            if (maySend(ctx, messages.from(), envelope.message())) {
                deliver(messages, own, envelope, content.length);
            }
        }

        private void answerClockReading(ChannelHandlerContext ctx, byte[] answer) {
            if (answer.length > 0 && ctx.channel().isWritable()) {
                ctx.writeAndFlush(RpcFrames.of(ctx.alloc(), RpcFrames.KEEP_ALIVE, answer));
            }
        }

        private boolean maySend(ChannelHandlerContext ctx, NodeId from, Message message) {
            if (!isUnlisted) {
                return true;
            }
            isUnlisted = isUnlisted(ctx, from);
            String identityError = isUnlisted ? "" : identityError(ctx, from);
            if (!identityError.isEmpty()) {
                throw new BadFrameException(identityError);
            }
            return !isUnlisted
                    || message instanceof MetadataMessage.PushNodes
                    || message instanceof MetadataMessage.ReplicasHeld;
        }

        /**
         * Applies the sender's feature levels. A node of the first release sends none, and begins
         * with a message.
         */
        private void receiveLevels(
                ChannelHandlerContext ctx,
                Frame frame,
                RpcHandshake.ForMessages messages,
                Membership own) {
            levelKnown = true;
            byte[] content = frame.kind() == RpcFrames.LEVELS ? frame.content() : new byte[0];
            AnnouncedLevels.LevelsFrame announced = AnnouncedLevels.LevelsFrame.decode(content);
            drainState.isSupported = announced.knowsStopping();
            String refusal = AnnouncedLevels.refusal(announced.offered(), own.levels().inForce());
            if (refusal.isEmpty()) {
                own.levels().raise(announced.inForce());
            } else {
                refuse(ctx, RpcFrames.REFUSED, messages.from(), refusal);
            }
        }

        private void close(ChannelHandlerContext ctx) {
            closing = true;
            ctx.close();
        }

        private void deliver(
                RpcHandshake.ForMessages between, Membership own, Envelope envelope, int bytes) {
            if (!envelope.from().node().equals(between.from())
                    || !envelope.to().node().equals(own.self())) {
                throw new BadFrameException(
                        "a message from %s to %s on a connection from %s to %s"
                                .formatted(
                                        envelope.from().node(),
                                        envelope.to().node(),
                                        between.from(),
                                        own.self()));
            }
            own.receiver().accept(envelope, bytes);
        }

        private void receiveHandshake(ChannelHandlerContext ctx, Frame frame) {
            if (frame.kind() != RpcFrames.WHOLE) {
                throw new BadFrameException("a connection that does not begin with a handshake");
            }
            RpcHandshake received = RpcHandshake.decode(frame.content());
            handshake = received;
            if (received instanceof RpcHandshake.ForMessages messages) {
                Membership own = membership;
                isUnlisted = isUnlisted(ctx, messages.from());
                String identityError =
                        own == null || isUnlisted ? "" : identityError(ctx, messages.from());
                if (own == null) {
                    close(ctx); // This node is still starting; the sender tries again.
                } else if (!identityError.isEmpty()) {
                    tls.ifPresent(security -> security.refused().count());
                    refuse(ctx, RpcFrames.REFUSED, messages.from(), identityError);
                } else if (!own.cluster().equals(messages.cluster())
                        || !own.self().equals(messages.to())) {
                    refuse(ctx, messages, own);
                } else if (messages.shards() != shards) {
                    refuse(
                            ctx,
                            RpcFrames.REFUSED,
                            messages.from(),
                            "the nodes have %d and %d shards: give all the same -Dstator.shards"
                                    .formatted(messages.shards(), shards));
                } else {
                    admitUnlessDuplicate(ctx, messages, own);
                }
            }
        }

        private boolean isUnlisted(ChannelHandlerContext ctx, NodeId from) {
            return tls.filter(security -> security.isUnlisted(ctx.channel(), from)).isPresent();
        }

        private String identityError(ChannelHandlerContext ctx, NodeId from) {
            return RpcTls.identityError(
                    ctx.channel(), () -> tls.flatMap(security -> security.nameOf(from)));
        }

        /**
         * Admits a new incarnation, unless the earlier one is still sending. In that case the new
         * one is a second process on a copy of the directory, and admitting it would lock the
         * earlier one out for good.
         */
        private void admitUnlessDuplicate(
                ChannelHandlerContext ctx, RpcHandshake.ForMessages messages, Membership own) {
            ctx.channel().config().setAutoRead(false);
            InboundConnection present = connections.get(messages.from());
            if (present == null
                    || present.incarnations().equals(messages.incarnations())
                    || own.levels().inForce() < FeatureLevel.START_CHECK) {
                askAdmission(ctx, messages, own);
                return;
            }
            Consumer<Activity> decide =
                    activity -> {
                        if (activity == Activity.RUNNING) {
                            refuse(
                                    ctx,
                                    RpcFrames.DUPLICATE,
                                    messages.from(),
                                    "another process runs as this node, on another copy of its data directory");
                        } else {
                            askAdmission(ctx, messages, own);
                        }
                    };
            var _ = present.monitor().observe().thenAcceptAsync(decide, ctx.executor());
        }

        /**
         * Runs the admission off the event loop, because it syncs the sender's incarnation to disk.
         */
        private void askAdmission(
                ChannelHandlerContext ctx, RpcHandshake.ForMessages messages, Membership own) {
            Thread.ofVirtual()
                    .start(() -> {
                        Runnable answer = admission(ctx, messages, own);
                        try {
                            ctx.executor().execute(answer);
                        } catch (RejectedExecutionException ended) {
                            LOG.debug(
                                    "node {} has connected while this one stops", messages.from());
                        }
                    });
        }

        /** Decides the admission, and returns the task with which the event loop answers. */
        private Runnable admission(
                ChannelHandlerContext ctx, RpcHandshake.ForMessages messages, Membership own) {
            NodeId from = messages.from();
            try {
                if (own.admission().admit(from, messages.incarnations())) {
                    return () -> accept(ctx, messages, own);
                }
                String reason =
                        "node %s has an old copy of its directory: other nodes know of later starts"
                                .formatted(from);
                return () -> refuse(ctx, RpcFrames.STALE_COPY, from, reason);
            } catch (IOException e) {
                String reason =
                        "the receiver cannot record the sender's new run: " + e.getMessage();
                return () -> refuse(ctx, RpcFrames.REFUSED, from, reason);
            }
        }

        private void accept(
                ChannelHandlerContext ctx, RpcHandshake.ForMessages messages, Membership own) {
            accepted = own;
            InboundConnection before =
                    connections.put(
                            messages.from(),
                            new InboundConnection(
                                    ctx.channel(), messages.incarnations(), drainState, monitor));
            if (before != null && !before.incarnations().equals(messages.incarnations())) {
                // No further message of an earlier incarnation may be delivered.
                before.channel().close();
            }
            ctx.writeAndFlush(
                    RpcFrames.of(ctx.alloc(), RpcFrames.ACCEPTED, own.levels().toFrame().encode()));
            try {
                for (Frame frame = early.poll(); frame != null && !closing; frame = early.poll()) {
                    receive(ctx, frame, messages, own);
                }
            } catch (MalformedEncodingException | BadFrameException e) {
                exceptionCaught(ctx, e);
            }
            ctx.channel().config().setAutoRead(true);
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            connections.values().removeIf(held -> held.channel().equals(ctx.channel()));
            drainState.lastReceived.complete(null);
        }

        private void refuse(
                ChannelHandlerContext ctx, RpcHandshake.ForMessages messages, Membership own) {
            String reason =
                    "meant for node %s of cluster %s, but this is node %s of cluster %s"
                            .formatted(
                                    messages.to(), messages.cluster(), own.self(), own.cluster());
            refuse(ctx, RpcFrames.REFUSED, messages.from(), reason);
        }

        private void refuse(ChannelHandlerContext ctx, int kind, NodeId from, String reason) {
            if (refusalsLogged.size() < REFUSALS_LOGGED_MAX
                    && refusalsLogged.add(from + " " + reason)) {
                LOG.warn("messages from node {} are refused: {}", from, reason);
            }
            closing = true;
            byte[] text = reason.getBytes(StandardCharsets.UTF_8);
            ByteBuf refusal = ctx.alloc().buffer(RpcFrames.HEADER_BYTES + text.length);
            RpcFrames.append(refusal, kind, text);
            ctx.writeAndFlush(refusal).addListener(ChannelFutureListener.CLOSE);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            if (closing) { // The rest of the same bytes has failed too. Log only the first error.
                ctx.close();
                return;
            }
            Throwable reason =
                    cause instanceof DecoderException && cause.getCause() != null
                            ? cause.getCause()
                            : cause;
            if (reason instanceof MalformedEncodingException
                    || reason instanceof BadFrameException) {
                LOG.warn(
                        "connection from {} is closed: {}",
                        ctx.channel().remoteAddress(),
                        reason.getMessage());
            } else if (!(reason instanceof IOException)) {
                LOG.error("connection from {} is closed", ctx.channel().remoteAddress(), reason);
            }
            close(ctx);
        }
    }

    /**
     * Asks the other nodes to stop sending, so that none waits for the answer to a request that
     * this node never reads. Returns when all their messages are received, or after a timeout.
     */
    public void drain() {
        listener.close().syncUninterruptibly();
        List<CompletableFuture<Void>> last = new ArrayList<>();
        for (InboundConnection connection : connections.values()) {
            if (connection.drainState().isSupported) {
                Channel channel = connection.channel();
                channel.writeAndFlush(RpcFrames.signal(channel.alloc(), RpcFrames.STOPPING));
                last.add(connection.drainState().lastReceived);
            }
        }
        CompletableFuture.allOf(last.toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, DRAIN_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .join();
    }

    /**
     * Closes the listener and all connections, so that the other nodes reconnect to this node's
     * next incarnation.
     */
    @Override
    public void close() {
        listener.close().syncUninterruptibly();
        connections.values().forEach(connection -> connection.channel().close());
    }
}
