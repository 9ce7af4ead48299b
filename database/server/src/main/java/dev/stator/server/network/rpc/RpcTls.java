package dev.stator.server.network.rpc;

import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.replication.NodeId;
import dev.stator.server.security.tls.NodeCertificate;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;

/**
 * Mutual TLS between nodes. Both ends show a certificate of the cluster's authority. The one that
 * connects says nothing before the certificate names the node that it looks for; the other one
 * takes nothing from a node that its certificate does not name. Who is a node is asked each time.
 *
 * <p>Strangers cost little: their handshakes have a thread of their own, so that messages between
 * nodes do not wait for them, a bound in time, and one in number. From {@link
 * FeatureLevel#NODES_ONLY_PORT} on they get no answer ({@link ServerNameGate}). Used by any thread.
 */
public final class RpcTls {
    private static final int HANDSHAKE_MILLIS_MAX = 5_000;

    /** Connections that have proven nothing yet; beyond it the oldest makes room. */
    static final int UNAUTHENTICATED_MAX = 64;

    private static final long IDLE_SECONDS = 10;

    private final NodeCertificate certificate;
    private final boolean required;
    private final RefusedConnections refused = new RefusedConnections();
    private final Executor handshakes = oneThread();
    private final Queue<Channel> unauthenticated = new ArrayDeque<>();
    private volatile NodeNames names = _ -> Optional.empty();
    private volatile boolean requiresServerName;

    /** Knows the nodes of the cluster as it is now. */
    public interface NodeNames {
        Optional<String> nameOf(NodeId node);
    }

    /**
     * Takes the certificate for all connections to come.
     *
     * @param required false to take connections without TLS, too, and to make them to nodes that do
     *     not know it
     */
    public RpcTls(NodeCertificate certificate, boolean required) {
        this.certificate = certificate;
        this.required = required;
    }

    /** Its thread ends when nobody connects. */
    private static Executor oneThread() {
        ThreadPoolExecutor executor =
                new ThreadPoolExecutor(
                        1,
                        1,
                        IDLE_SECONDS,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        Thread.ofPlatform().daemon().name("rpc-handshakes").factory());
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }

    /** From now on nodes are known; before, only hellos are exchanged. */
    public void setNames(NodeNames nodes) {
        names = nodes;
    }

    /** The cluster has reached this feature level. */
    public void levelInForce(int level) {
        if (level >= FeatureLevel.NODES_ONLY_PORT) {
            requiresServerName = true;
        }
    }

    public NodeCertificate certificate() {
        return certificate;
    }

    /** Whether a node that TLS failed with is to be tried without it. */
    boolean mayBePlain() {
        return !required;
    }

    /** A connection from here has failed. */
    void failed(SocketAddress other, String reason) {
        if (required) {
            refused.add(other, reason);
        } else {
            refused.log(other, "by TLS: " + reason + "; it is tried without");
        }
    }

    RefusedConnections refused() {
        return refused;
    }

    Optional<String> nameOf(NodeId node) {
        return names.nameOf(node);
    }

    /** To be called before the other handlers of a connection that was taken are added. */
    void accept(ChannelPipeline pipeline) {
        track(pipeline.channel());
        if (required) {
            if (requiresServerName) {
                pipeline.addLast(new ServerNameGate(certificate));
            }
            pipeline.addLast(
                    handler(certificate.accepting().newEngine(pipeline.channel().alloc())));
        } else {
            pipeline.addLast(
                    new OptionalSslHandler(certificate.accepting()) {
                        @Override
                        protected SslHandler newSslHandler(
                                ChannelHandlerContext ctx, SslContext context) {
                            return handler(context.newEngine(ctx.alloc()));
                        }
                    });
        }
        pipeline.addLast(new PeerAuthenticator(this, Optional.empty()));
    }

    /**
     * To be called before the other handlers of a connection that is being made are added. They
     * hear that it is active when the other end has proven to be the node.
     *
     * @param name asked when it has shown its certificate
     */
    void connect(ChannelPipeline pipeline, Supplier<Optional<String>> name) {
        pipeline.addLast(
                handler(certificate.connecting(pipeline.channel().alloc())),
                new PeerAuthenticator(this, Optional.of(name)));
    }

    private SslHandler handler(SSLEngine engine) {
        SslHandler handler =
                new SslHandler(engine, handshakes) {
                    // Not after the connection is closed: Netty would log it, stack and all.
                    @Override
                    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause)
                            throws Exception {
                        if (!ctx.isRemoved()) {
                            super.exceptionCaught(ctx, cause);
                        }
                    }
                };
        handler.setHandshakeTimeoutMillis(HANDSHAKE_MILLIS_MAX);
        return handler;
    }

    private void track(Channel channel) {
        Channel oldest = null;
        synchronized (unauthenticated) {
            unauthenticated.add(channel);
            if (unauthenticated.size() > UNAUTHENTICATED_MAX) {
                oldest = unauthenticated.remove();
            }
        }
        if (oldest != null) {
            oldest.close();
        }
    }

    /** It has shown a certificate, or is closed. */
    void untrack(Channel channel) {
        synchronized (unauthenticated) {
            unauthenticated.remove(channel);
        }
    }

    static boolean isSecured(Channel channel) {
        return channel.pipeline().get(SslHandler.class) != null;
    }

    /**
     * Whether the other end of a connection has a certificate of the cluster's authority, and says
     * that it is a node which is not known here. It may have joined while this one was cut off.
     */
    boolean isUnlisted(Channel channel, NodeId claimed) {
        return isSecured(channel) && nameOf(claimed).isEmpty();
    }

    /**
     * Why the other end of a connection cannot be the node that it says it is; empty where it can.
     * Without TLS nobody knows.
     *
     * @param claimed the name that the node has; empty for one that is not known
     */
    static String identityError(Channel channel, Supplier<Optional<String>> claimed) {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        if (tls == null) {
            return "";
        }
        Optional<String> name = claimed.get();
        List<String> certified = NodeCertificate.namesOfPeer(tls.engine().getSession());
        if (name.isEmpty()) {
            return "its certificate is for " + certified + ", and no such node is known here";
        }
        return certified.contains(name.get())
                ? ""
                : "its certificate is for %s, not for node '%s'".formatted(certified, name.get());
    }
}
