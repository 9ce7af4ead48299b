package dev.stator.server.endpoint.http;

import dev.stator.router.admission.WaitingRequests;
import dev.stator.server.endpoint.json.ApiJson;
import dev.stator.server.endpoint.requests.RequestLog;
import dev.stator.server.monitoring.availability.Measurements;
import dev.stator.server.monitoring.metrics.RequestMeter;
import dev.stator.server.monitoring.slow.SlowRequestLog;
import dev.stator.server.network.transport.SocketThreads;
import dev.stator.server.network.transport.SocketTransport;
import dev.stator.server.security.audit.AuditLog;
import dev.stator.server.security.signature.SigV4Verifier;
import dev.stator.server.security.tls.TlsIdentity;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the API over HTTP/1.1, plain or within TLS. */
public final class HttpServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HttpServer.class);
    private static final int BACKLOG = 1024;

    private static final long SHUTDOWN_SECONDS = 5;

    private final ServerContext context;
    private final Optional<MultiThreadIoEventLoopGroup> ownThreads;
    private final IdentityHashMap<EventLoop, LoopContext> loops;
    private final Listeners listeners;

    private HttpServer(
            ServerContext context,
            Optional<MultiThreadIoEventLoopGroup> ownThreads,
            IdentityHashMap<EventLoop, LoopContext> loops,
            Listeners listeners) {
        this.context = context;
        this.ownThreads = ownThreads;
        this.loops = loops;
        this.listeners = listeners;
    }

    /**
     * Starts to listen.
     *
     * @throws IOException if the address cannot be listened on
     */
    public static HttpServer start(
            HttpServerConfig config, SigV4Verifier verifier, ApiHandler handler)
            throws IOException {
        return start(config, Optional.empty(), verifier, handler);
    }

    /**
     * Starts to listen.
     *
     * @param tls the server's certificate and key; empty for plain HTTP
     * @throws IOException if the address cannot be listened on
     */
    public static HttpServer start(
            HttpServerConfig config,
            Optional<TlsIdentity> tls,
            SigV4Verifier verifier,
            ApiHandler handler)
            throws IOException {
        return start(config, tls, verifier, handler, Optional.empty());
    }

    /**
     * Starts to listen, on shared threads if any are given. Shared threads keep running after the
     * server is closed, and the remaining connections end with them.
     */
    public static HttpServer start(
            HttpServerConfig config,
            Optional<TlsIdentity> tls,
            SigV4Verifier verifier,
            ApiHandler handler,
            Optional<MultiThreadIoEventLoopGroup> sharedThreads)
            throws IOException {
        ApiJson json = new ApiJson();
        RequestChecks checks = new RequestChecks(verifier, config);
        ApiHandler explaining =
                new ExplainingCall.Interceptor(json, verifier, config.sessions(), handler);
        AtomicBoolean isStopping = new AtomicBoolean();
        ServerContext context =
                new ServerContext(
                        config,
                        tls,
                        new ApiFrontDoor(
                                ClientProtocols.all(
                                        config, json, checks, explaining, isStopping::get),
                                checks,
                                handler.clusterId()),
                        new LargeBodies(),
                        new BufferBudget(config.limits().bufferedBytes()),
                        new OpenConnections(config.limits().connections()),
                        isStopping);
        MultiThreadIoEventLoopGroup group =
                sharedThreads.orElseGet(() -> SocketThreads.start("http", config.eventLoops()));
        Optional<MultiThreadIoEventLoopGroup> own =
                sharedThreads.isEmpty() ? Optional.of(group) : Optional.empty();
        IdentityHashMap<EventLoop, LoopContext> loops = new IdentityHashMap<>();
        for (EventExecutor executor : group) {
            EventLoop eventLoop = (EventLoop) executor;
            LoopContext loop =
                    new LoopContext(
                            loops.size(),
                            eventLoop,
                            BACKLOG,
                            handler.roundTripNanos(),
                            verifier::now);
            loop.startTicking(config.timeouts().tickMillis());
            loops.put(eventLoop, loop);
        }
        try {
            return new HttpServer(context, own, loops, listen(context, group, loops));
        } catch (IOException failed) {
            own.ifPresent(HttpServer::shutDown);
            throw failed;
        }
    }

    private static Listeners listen(
            ServerContext context,
            MultiThreadIoEventLoopGroup group,
            IdentityHashMap<EventLoop, LoopContext> loops)
            throws IOException {
        HttpServerConfig config = context.config();
        ServerBootstrap bootstrap =
                new ServerBootstrap()
                        .group(group)
                        .channel(SocketTransport.of(group).serverChannel())
                        .option(ChannelOption.SO_BACKLOG, BACKLOG)
                        .option(ChannelOption.SO_REUSEADDR, true)
                        .childOption(ChannelOption.TCP_NODELAY, true)
                        .childOption(ChannelOption.SO_KEEPALIVE, true)
                        .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                        .childHandler(
                                new ChannelInitializer<SocketChannel>() {
                                    @Override
                                    protected void initChannel(SocketChannel channel) {
                                        open(context, loops, channel);
                                    }
                                });
        return Listeners.open(bootstrap, config.host(), config.port());
    }

    private static void open(
            ServerContext context,
            IdentityHashMap<EventLoop, LoopContext> loops,
            SocketChannel channel) {
        OpenConnections connections = context.openConnections();
        LoopContext loop = loops.get(channel.eventLoop());
        HttpConnection connection =
                loop == null ? null : new HttpConnection(context, loop, channel);
        if (connection == null || !connections.tryOpen(connection)) {
            LOG.debug("A connection was refused: there are {}", connections);
            var _ = channel.close();
            return;
        }
        var _ = channel.closeFuture().addListener(closed -> connections.close(connection));
        context.tls()
                .ifPresent(identity -> channel.pipeline().addLast(tls(context, identity, channel)));
        channel.pipeline().addLast(connection);
    }

    /** Returns a connection's TLS handler. The handshake has the same timeout as a body. */
    private static SslHandler tls(
            ServerContext context, TlsIdentity identity, SocketChannel channel) {
        SslHandler handler = identity.context().newHandler(channel.alloc());
        handler.setHandshakeTimeoutMillis(context.config().timeouts().body().toMillis());
        return handler;
    }

    /** The address that is listened on; for localhost its IPv4 address. */
    public InetSocketAddress address() {
        return listeners.address();
    }

    public AuditLog audit() {
        return context.config().audit();
    }

    /** Returns the request meter of each event loop. */
    public List<RequestMeter> meters() {
        return loops.values().stream().map(LoopContext::meter).toList();
    }

    /**
     * Returns the queues of the event loops that answer within a second. No event loop may call it.
     */
    public List<WaitingRequests.QueueStatus> queues() {
        var queries =
                loops.values().stream()
                        .map(loop ->
                                CompletableFuture.supplyAsync(
                                                loop.scheduler()::status, loop.eventLoop())
                                        .completeOnTimeout(List.of(), 1, TimeUnit.SECONDS))
                        .toList();
        return queries.stream().flatMap(answer -> answer.join().stream()).toList();
    }

    public long bufferedBytesMax() {
        return context.budget().maxBytes();
    }

    /** Has each event loop report its requests and its pauses for the availability counts. */
    public void countInto(Measurements measurements) {
        countInto(0, measurements);
    }

    /**
     * Has each event loop report the requests of {@linkplain ApiCall#setRegion one region} of
     * several.
     */
    public void countInto(int region, Measurements measurements) {
        loops.values().forEach(loop -> loop.countInto(region, measurements));
    }

    /** Has the slow requests of a region logged from now on. */
    public void logSlowInto(int region, SlowRequestLog log) {
        loops.values().forEach(loop -> loop.logSlowInto(region, log));
    }

    /** Has the requests of applications logged from now on. */
    public void logInto(RequestLog log) {
        loops.values().forEach(loop -> loop.logInto(log));
    }

    public int openConnections() {
        return context.openConnections().open();
    }

    /** Bytes of bodies that are held in memory. */
    public long bufferedBytes() {
        return context.budget().usedBytes();
    }

    public List<EventLoop> eventLoops() {
        return List.copyOf(loops.keySet());
    }

    /**
     * Fails the readiness checks from now on, and closes each connection after its next response.
     * The server still serves, so clients move to other nodes without an error.
     */
    public void announceStop() {
        context.isStopping().set(true);
    }

    /**
     * Stops accepting connections and requests, and waits up to the close timeout for the requests
     * in flight. The event loops keep running. No event loop may call it.
     */
    public void finish() {
        if (!listeners.areOpen()) {
            return;
        }
        listeners.close();
        for (LoopContext loop : loops.values()) {
            loop.eventLoop().execute(() -> loop.forEach(HttpConnection::closeWhenDone));
            loop.scheduler().finish();
        }
        try {
            long waitNanos = context.config().timeouts().close().toNanos();
            if (!context.openConnections().awaitNone(waitNanos)) {
                LOG.warn("Closing with {} still open", context.openConnections());
            }
            for (LoopContext loop : loops.values()) {
                loop.finishCounting();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Calls {@link #finish}, and stops the server's own threads, which closes their remaining
     * connections.
     */
    @Override
    public void close() {
        finish();
        ownThreads.ifPresent(HttpServer::shutDown);
    }

    private static void shutDown(MultiThreadIoEventLoopGroup threads) {
        threads.shutdownGracefully(0, SHUTDOWN_SECONDS, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    LargeBodies largeBodies() {
        return context.largeBodies();
    }
}
