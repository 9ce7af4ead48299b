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
 * Mutual TLS between nodes. Both ends present a certificate of the cluster's authority. The
 * connecting end sends nothing unless the certificate names the node that it dialed. The accepting
 * end refuses a sender whose certificate names another node. Each check uses the current list of
 * nodes.
 *
 * <p>Unauthenticated clients cost little. TLS handshakes are bounded in time and number, and run on
 * their own thread, so messages between nodes do not wait for them. From {@link
 * FeatureLevel#NODES_ONLY_PORT} on, clients that are not nodes get no answer ({@link
 * ServerNameGate}). Any thread may use this class.
 */
public final class RpcTls {
    private static final int HANDSHAKE_MILLIS_MAX = 5_000;

    /** The most connections that await authentication. Beyond it, the oldest is closed. */
    static final int UNAUTHENTICATED_MAX = 64;

    private static final long IDLE_SECONDS = 10;

    private final NodeCertificate certificate;
    private final boolean required;
    private final RefusedConnections refused = new RefusedConnections();
    private final Executor handshakes = oneThread();
    private final Queue<Channel> unauthenticated = new ArrayDeque<>();
    private volatile NodeNames names = _ -> Optional.empty();
    private volatile boolean requiresServerName;

    /** Looks up a name in the cluster's current list of nodes. */
    public interface NodeNames {
        Optional<String> nameOf(NodeId node);
    }

    /**
     * @param required false to also accept plain connections, and to open them to nodes without TLS
     */
    public RpcTls(NodeCertificate certificate, boolean required) {
        this.certificate = certificate;
        this.required = required;
    }

    /** Returns an executor with one thread, which ends when it is idle. */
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

    /** Sets the lookup of nodes' names. Until then, only bootstrap handshakes are exchanged. */
    public void setNames(NodeNames nodes) {
        names = nodes;
    }

    /** Records that the cluster has reached a feature level. */
    public void levelInForce(int level) {
        if (level >= FeatureLevel.NODES_ONLY_PORT) {
            requiresServerName = true;
        }
    }

    public NodeCertificate certificate() {
        return certificate;
    }

    /** Returns whether a connection is retried without TLS after TLS has failed. */
    boolean mayBePlain() {
        return !required;
    }

    /** Logs that TLS has failed on an outgoing connection. */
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

    /** Adds TLS to an accepted connection. Call it before adding other handlers. */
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
     * Adds TLS to an outgoing connection. Call it before adding other handlers. These see the
     * connection become active once the other end is authenticated.
     *
     * @param name supplies the expected node's name when the certificate has arrived
     */
    void connect(ChannelPipeline pipeline, Supplier<Optional<String>> name) {
        pipeline.addLast(
                handler(certificate.connecting(pipeline.channel().alloc())),
                new PeerAuthenticator(this, Optional.of(name)));
    }

    private SslHandler handler(SSLEngine engine) {
        SslHandler handler =
                new SslHandler(engine, handshakes) {
                    // Ignore errors after the close. Netty would log them with a stack trace.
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

    /** Stops tracking a connection that is authenticated or closed. */
    void untrack(Channel channel) {
        synchronized (unauthenticated) {
            unauthenticated.remove(channel);
        }
    }

    static boolean isSecured(Channel channel) {
        return channel.pipeline().get(SslHandler.class) != null;
    }

    /**
     * Returns whether the other end has a certificate of the cluster's authority, but claims to be
     * a node that is not listed here. It may have joined while this node was cut off.
     */
    boolean isUnlisted(Channel channel, NodeId claimed) {
        return isSecured(channel) && nameOf(claimed).isEmpty();
    }

    /**
     * Returns why the other end cannot be the node that it claims to be. The result is empty if its
     * certificate matches, or if the connection has no TLS.
     *
     * @param claimed supplies that node's name; empty for an unlisted node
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
