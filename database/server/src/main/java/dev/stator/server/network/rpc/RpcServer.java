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
import dev.stator.server.network.rpc.Frames.BadFrameException;
import dev.stator.server.network.rpc.Frames.Frame;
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
 * Listens for the other nodes, and takes from them what is meant for this one. A connection says
 * first for whom it is; one that is for another node (this address was given to a new one, or its
 * directory was replaced) is refused.
 *
 * <p>With TLS, a node that is not known here may only tell who the nodes are, and that it has
 * replicas. So one that was cut off while all others were replaced learns of them, and one that was
 * taken out of the cluster meanwhile is told so.
 */
public final class RpcServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RpcServer.class);

    /** Refusals that are logged once each, however often a node tries again; beyond it none is. */
    private static final int REFUSALS_SAID_MAX = 1_000;

    /** By so much a node that hangs delays a stop at most; what is on its way takes far less. */
    private static final long LAST_MILLIS_MAX = 1_000;

    private final Set<String> refusalsSaid = ConcurrentHashMap.newKeySet();
    private final Optional<RpcTls> tls;
    private final WallClocks clocks;
    private final Channel listener;
    private volatile @Nullable Membership membership;
    private volatile int shards = 1;
    private volatile Consumer<byte[]> onHello = hello -> {};
    private volatile Function<String, CompletableFuture<StartCheckMessage>> onInquiry =
            _ -> CompletableFuture.completedFuture(new StartCheckMessage.InNoCluster());

    /** Which cluster this node belongs to, and who takes the messages that are for it. */
    private record Membership(
            UUID cluster,
            NodeId self,
            Admission admission,
            ObjIntConsumer<Envelope> receiver,
            AnnouncedLevels levels) {}

    /** Decides whether another node may take part; called by a thread that may wait for a disk. */
    public interface Admission {
        /**
         * @return false where the node has forgotten runs of itself that were heard of before
         * @throws IOException where its run could not be recorded; it may try again
         */
        boolean admit(NodeId node, IncarnationHistory runs) throws IOException;
    }

    /** The latest connection over which each node sends: one of another run takes its place. */
    private final Map<NodeId, Connection> connections = new ConcurrentHashMap<>();

    private record Connection(
            Channel channel, IncarnationHistory runs, Ending ending, ActivityWatch watch) {}

    /** How a connection ends without a message lost. */
    private static final class Ending {
        private volatile boolean canBeAsked;
        private final CompletableFuture<Void> lastTaken = new CompletableFuture<>();
    }

    /** Listens; nothing is taken before the handlers are given. */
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
                                        tls.ifPresent(by -> by.accept(channel.pipeline()));
                                        channel.pipeline()
                                                .addLast(
                                                        io.liveness().detector(),
                                                        io.liveness().keeper(),
                                                        new Frames.Decoder(),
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

    /** How many other nodes send messages here, by TLS or without. */
    public int connections(boolean secured) {
        return (int)
                connections.values().stream()
                        .filter(held -> RpcTls.isSecured(held.channel()) == secured)
                        .count();
    }

    /** Takes the hellos of nodes that form a cluster; called by an event loop. */
    public void onHello(Consumer<byte[]> receiver) {
        onHello = receiver;
    }

    /** Answers the inquiries of starting nodes, given their names; called by an event loop. */
    public void onInquiry(Function<String, CompletableFuture<StartCheckMessage>> answerer) {
        onInquiry = answerer;
    }

    /** Finds out whether another node is sending to this one, within two seconds. */
    public CompletableFuture<Activity> activityOf(NodeId node) {
        Connection connection = connections.get(node);
        return connection == null
                ? CompletableFuture.completedFuture(Activity.DISCONNECTED)
                : connection.watch().observe();
    }

    /**
     * Takes the messages that are meant for this node of this cluster, each with its length; called
     * by an event loop.
     */
    public void onMessage(
            UUID cluster, NodeId self, Admission admission, ObjIntConsumer<Envelope> receiver) {
        onMessage(cluster, self, admission, receiver, new AnnouncedLevels());
    }

    /** The same for a node that is told of feature levels. */
    public void onMessage(
            UUID cluster,
            NodeId self,
            Admission admission,
            ObjIntConsumer<Envelope> receiver,
            AnnouncedLevels levels) {
        membership = new Membership(cluster, self, admission, receiver, levels);
    }

    /** How many shards this node has, where that is not one; before it takes messages. */
    public void hasShards(int count) {
        shards = count;
    }

    private final class Inbound extends SimpleChannelInboundHandler<Frame> {
        private final Assembly assembly = new Assembly();
        private final Ending ending = new Ending();
        private final ActivityWatch watch;
        private @Nullable Greeting greeting;
        private @Nullable Membership accepted;

        /** What came together with the greeting; nothing more is read until that is decided. */
        private final Queue<Frame> early = new ArrayDeque<>();

        private boolean closing;

        /** Whether the sender has told its feature levels, or is known to be of the first. */
        private boolean levelKnown;

        /** Whether the sender was not known yet when it sent last. */
        private boolean isNewcomer;

        Inbound(Channel channel) {
            this.watch = new ActivityWatch(channel);
        }

        @Override
        protected void channelRead0(ChannelHandlerContext ctx, Frame frame) {
            watch.frameArrived();
            if (closing) {
                return; // What was read together with the reason to close.
            }
            Greeting known = greeting;
            Membership own = accepted;
            if (known == null) {
                greet(ctx, frame);
            } else if (known instanceof Greeting.Formation) {
                takeHello(ctx, frame.content());
            } else if (known instanceof Greeting.Messages messages) {
                if (own == null) {
                    early.add(frame);
                } else {
                    take(ctx, frame, messages, own);
                }
            }
        }

        private void takeHello(ChannelHandlerContext ctx, byte[] hello) {
            String doubt =
                    RpcTls.doubt(ctx.channel(), () -> Optional.of(Handshake.senderOf(hello)));
            if (!doubt.isEmpty()) {
                tls.ifPresent(by -> by.refused().add(ctx.channel().remoteAddress(), doubt));
                close(ctx);
            } else if (StartCheckMessage.isRequest(hello)) {
                answerInquiry(ctx, Handshake.senderOf(hello));
            } else {
                onHello.accept(hello);
                close(ctx);
            }
        }

        private void answerInquiry(ChannelHandlerContext ctx, String name) {
            closing = true;
            var _ =
                    onInquiry
                            .apply(name)
                            .thenAccept(answer ->
                                    ctx.writeAndFlush(Frames.whole(ctx, answer.encode()))
                                            .addListener(ChannelFutureListener.CLOSE));
        }

        private void take(
                ChannelHandlerContext ctx,
                Frame frame,
                Greeting.Messages messages,
                Membership own) {
            if (frame.kind() == Frames.LEVELS || (!levelKnown && frame.kind() != Frames.ALIVE)) {
                takeLevels(ctx, frame, messages, own);
            }
            if (closing || frame.kind() == Frames.LEVELS) {
                return;
            }
            if (frame.kind() == Frames.LAST) {
                ending.lastTaken.complete(null);
                return;
            }
            if (frame.kind() == Frames.ALIVE) {
                if (!isNewcomer) {
                    answerTime(ctx, clocks.hear(messages.from(), frame.content()));
                }
                return;
            }
            byte[] content = assembly.add(frame);
            if (content == null) {
                return;
            }
            Envelope envelope = MessageCodec.decode(content);
            if (mayTell(ctx, messages.from(), envelope.message())) {
                deliver(messages, own, envelope, content.length);
            }
        }

        private void answerTime(ChannelHandlerContext ctx, byte[] answer) {
            if (answer.length > 0 && ctx.channel().isWritable()) {
                ctx.writeAndFlush(Frames.of(ctx.alloc(), Frames.ALIVE, answer));
            }
        }

        private boolean mayTell(ChannelHandlerContext ctx, NodeId from, Message message) {
            if (!isNewcomer) {
                return true;
            }
            isNewcomer = isNewcomer(ctx, from);
            String doubt = isNewcomer ? "" : doubt(ctx, from);
            if (!doubt.isEmpty()) {
                throw new BadFrameException(doubt);
            }
            return !isNewcomer
                    || message instanceof MetadataMessage.PushNodes
                    || message instanceof MetadataMessage.ReplicasHeld;
        }

        /** A node of the first release begins with a message. */
        private void takeLevels(
                ChannelHandlerContext ctx,
                Frame frame,
                Greeting.Messages messages,
                Membership own) {
            levelKnown = true;
            byte[] content = frame.kind() == Frames.LEVELS ? frame.content() : new byte[0];
            AnnouncedLevels.Told told = AnnouncedLevels.Told.decode(content);
            ending.canBeAsked = told.knowsStopping();
            String refusal = AnnouncedLevels.refusal(told.offered(), own.levels().inForce());
            if (refusal.isEmpty()) {
                own.levels().raise(told.inForce());
            } else {
                refuse(ctx, Frames.REFUSED, messages.from(), refusal);
            }
        }

        private void close(ChannelHandlerContext ctx) {
            closing = true;
            ctx.close();
        }

        private void deliver(
                Greeting.Messages between, Membership own, Envelope envelope, int bytes) {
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

        private void greet(ChannelHandlerContext ctx, Frame frame) {
            if (frame.kind() != Frames.WHOLE) {
                throw new BadFrameException("a connection that does not begin with a greeting");
            }
            Greeting received = Greeting.decode(frame.content());
            greeting = received;
            if (received instanceof Greeting.Messages messages) {
                Membership own = membership;
                isNewcomer = isNewcomer(ctx, messages.from());
                String doubt = own == null || isNewcomer ? "" : doubt(ctx, messages.from());
                if (own == null) {
                    close(ctx); // This node is still starting; the sender tries again.
                } else if (!doubt.isEmpty()) {
                    tls.ifPresent(by -> by.refused().count());
                    refuse(ctx, Frames.REFUSED, messages.from(), doubt);
                } else if (!own.cluster().equals(messages.cluster())
                        || !own.self().equals(messages.to())) {
                    refuse(ctx, messages, own);
                } else if (messages.shards() != shards) {
                    refuse(
                            ctx,
                            Frames.REFUSED,
                            messages.from(),
                            "the nodes have %d and %d shards: give all the same -Dstator.shards"
                                    .formatted(messages.shards(), shards));
                } else {
                    admitUnlessDuplicate(ctx, messages, own);
                }
            }
        }

        private boolean isNewcomer(ChannelHandlerContext ctx, NodeId from) {
            return tls.filter(by -> by.isNewcomer(ctx.channel(), from)).isPresent();
        }

        private String doubt(ChannelHandlerContext ctx, NodeId from) {
            return RpcTls.doubt(ctx.channel(), () -> tls.flatMap(by -> by.nameOf(from)));
        }

        /**
         * A run that is admitted puts the earlier one out for good. So it is refused while the
         * earlier one still sends: then it is a second process, on a copy of the directory.
         */
        private void admitUnlessDuplicate(
                ChannelHandlerContext ctx, Greeting.Messages messages, Membership own) {
            ctx.channel().config().setAutoRead(false);
            Connection present = connections.get(messages.from());
            if (present == null
                    || present.runs().equals(messages.runs())
                    || own.levels().inForce() < FeatureLevel.START_CHECK) {
                askAdmission(ctx, messages, own);
                return;
            }
            Consumer<Activity> decide =
                    activity -> {
                        if (activity == Activity.RUNNING) {
                            refuse(
                                    ctx,
                                    Frames.DUPLICATE,
                                    messages.from(),
                                    "another process runs as this node, on another copy of its data directory");
                        } else {
                            askAdmission(ctx, messages, own);
                        }
                    };
            var _ = present.watch().observe().thenAcceptAsync(decide, ctx.executor());
        }

        /** Not on the event loop: what is heard of a node is made durable first. */
        private void askAdmission(
                ChannelHandlerContext ctx, Greeting.Messages messages, Membership own) {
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

        /** Returns the answer, which the event loop has to give. */
        private Runnable admission(
                ChannelHandlerContext ctx, Greeting.Messages messages, Membership own) {
            NodeId from = messages.from();
            try {
                if (own.admission().admit(from, messages.runs())) {
                    return () -> accept(ctx, messages, own);
                }
                String reason =
                        "node %s has an old copy of its directory: other nodes know of later starts"
                                .formatted(from);
                return () -> refuse(ctx, Frames.FORGETFUL, from, reason);
            } catch (IOException e) {
                String reason =
                        "the receiver cannot record the sender's new run: " + e.getMessage();
                return () -> refuse(ctx, Frames.REFUSED, from, reason);
            }
        }

        private void accept(ChannelHandlerContext ctx, Greeting.Messages messages, Membership own) {
            accepted = own;
            Connection before =
                    connections.put(
                            messages.from(),
                            new Connection(ctx.channel(), messages.runs(), ending, watch));
            if (before != null && !before.runs().equals(messages.runs())) {
                before.channel().close(); // An earlier run must be heard no more.
            }
            ctx.writeAndFlush(
                    Frames.of(ctx.alloc(), Frames.ACCEPTED, own.levels().told().encode()));
            try {
                for (Frame frame = early.poll(); frame != null && !closing; frame = early.poll()) {
                    take(ctx, frame, messages, own);
                }
            } catch (MalformedEncodingException | BadFrameException e) {
                exceptionCaught(ctx, e);
            }
            ctx.channel().config().setAutoRead(true);
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            connections.values().removeIf(held -> held.channel().equals(ctx.channel()));
            ending.lastTaken.complete(null);
        }

        private void refuse(ChannelHandlerContext ctx, Greeting.Messages messages, Membership own) {
            String reason =
                    "meant for node %s of cluster %s, but this is node %s of cluster %s"
                            .formatted(
                                    messages.to(), messages.cluster(), own.self(), own.cluster());
            refuse(ctx, Frames.REFUSED, messages.from(), reason);
        }

        private void refuse(ChannelHandlerContext ctx, int kind, NodeId from, String reason) {
            if (refusalsSaid.size() < REFUSALS_SAID_MAX && refusalsSaid.add(from + " " + reason)) {
                LOG.warn("messages from node {} are refused: {}", from, reason);
            }
            closing = true;
            byte[] text = reason.getBytes(StandardCharsets.UTF_8);
            ByteBuf refusal = ctx.alloc().buffer(Frames.HEADER_BYTES + text.length);
            Frames.append(refusal, kind, text);
            ctx.writeAndFlush(refusal).addListener(ChannelFutureListener.CLOSE);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            if (closing) { // What is left of the same bytes is no better.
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
     * Has the other nodes send nothing more here, so that none waits for an answer to what this one
     * has not read. Returns when all that they had sent is taken, or when they take too long.
     */
    public void takeLast() {
        listener.close().syncUninterruptibly();
        List<CompletableFuture<Void>> last = new ArrayList<>();
        for (Connection connection : connections.values()) {
            if (connection.ending().canBeAsked) {
                Channel channel = connection.channel();
                channel.writeAndFlush(Frames.signal(channel.alloc(), Frames.STOPPING));
                last.add(connection.ending().lastTaken);
            }
        }
        CompletableFuture.allOf(last.toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, LAST_MILLIS_MAX, TimeUnit.MILLISECONDS)
                .join();
    }

    /** Hears nobody any more, and has them notice: they may look for the next run of this node. */
    @Override
    public void close() {
        listener.close().syncUninterruptibly();
        connections.values().forEach(connection -> connection.channel().close());
    }
}
