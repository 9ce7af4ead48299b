package dev.stator.server.endpoint.http;

import dev.stator.api.shapes.ApiResponse;
import dev.stator.model.error.ApiError;
import dev.stator.router.admission.RequestKind;
import dev.stator.router.metering.RequestOutcome;
import dev.stator.router.operations.ApiRequest;
import dev.stator.router.routing.Overload;
import dev.stator.server.endpoint.http.Response.ConnectionHeader;
import dev.stator.server.network.inbound.HttpHead;
import dev.stator.server.network.inbound.HttpParser;
import dev.stator.server.network.inbound.MalformedRequestException;
import dev.stator.server.security.audit.AuditLog;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.ssl.SslCloseCompletionEvent;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client connection. It assembles requests from the bytes that it reads, dispatches them, and
 * writes the responses in the order of the requests, whichever is ready first. Its event loop owns
 * it.
 *
 * <p>It passes through these states:
 *
 * <ul>
 *   <li>OPEN: it reads requests.
 *   <li>DRAINING: it ignores further input, and still answers the pending requests. It gets here
 *       after a last or invalid request, the end of input, a timeout or an eviction, or at
 *       shutdown.
 *   <li>LINGERING: all responses are written, and the output is shut down. The client gets some
 *       time to read them and disconnect, because closing at once could discard what it has not
 *       read.
 * </ul>
 *
 * <p>It holds the body of at most one request. While that request is queued or parsed on another
 * thread, later input waits behind it, and reading stops as soon as any does. Reading also stops
 * while too many requests are pending, or the client does not read its responses.
 */
final class HttpConnection extends ChannelInboundHandlerAdapter
        implements HttpParser.Listener, RequestScheduler.QueuedConnection {
    private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);

    private static final byte[] CONTINUE = ResponseHead.ascii("HTTP/1.1 100 Continue\r\n\r\n");

    /** After this idle time, the client has had time to read its last response. */
    private static final long EVICTABLE_IDLE_NANOS = Duration.ofSeconds(1).toNanos();

    private enum State {
        OPEN,
        DRAINING,
        LINGERING
    }

    private final ServerContext server;
    private final LoopContext loop;
    private final SocketChannel channel;
    private final RequestSender sender;
    private final ClientAddress client;
    private @Nullable String acceptedHost;
    private final RequestAssembly assembly;
    private final Queue<Exchange> pending = new ArrayDeque<>();

    private final HttpParser parser;

    /** What was read from the socket, but cannot be processed yet. */
    private final Queue<ByteBuf> input = new ArrayDeque<>(2);

    private State state = State.OPEN;
    private boolean reading = true;

    /** Whether input is being processed. It keeps a reentrant call from starting on the rest. */
    private boolean isProcessingInput;

    /**
     * The request in the assembly, while it is queued or parsed on another thread. Later input
     * waits behind it.
     */
    private @Nullable Exchange blocked;

    /** Another thread reads the body in the assembly, so it must not be freed. */
    private boolean isParsing;

    /**
     * Whether the client waits for 100 Continue, which is sent after the responses to earlier
     * requests.
     */
    private boolean isContinuePending;

    private volatile boolean inputEnded;
    private boolean flushScheduled;
    private boolean isClosed;
    private boolean hasAnswered;
    private long idleSinceNanos = System.nanoTime();
    private long headSinceNanos;

    /** The client has sent a request before it had the last answer. */
    private boolean isPipelining;

    /** When the oldest of the input that has waited with the current request's head was read. */
    private long headReadAtNanos;

    private long inputReadAtNanos;

    /**
     * Whether the client has abandoned a waiting request. The requests behind it are then refused
     * too.
     */
    private boolean isAbandoned;

    private long lingerSinceNanos;

    /** When the channel was last seen writable. With TLS, the event of a change comes late. */
    private long writableAtNanos = System.nanoTime();

    HttpConnection(ServerContext server, LoopContext loop, SocketChannel channel) {
        this.server = server;
        this.loop = loop;
        this.channel = channel;
        client =
                new ClientAddress(
                        channel.remoteAddress(),
                        server.tls().isPresent(),
                        server.config().proxies());
        sender =
                new RequestSender(
                        server.frontDoor()::accountOf,
                        server.budget(),
                        account -> server.openConnections().usedBy(this, account));
        HttpServerConfig.Limits limits = server.config().limits();
        assembly = new RequestAssembly(limits.bodyBytes(), sender, channel.alloc());
        parser = new HttpParser(limits.requestLineBytes(), limits.headerBytes(), this);
    }

    RequestSender sender() {
        return sender;
    }

    String clusterId() {
        return server.frontDoor().clusterId();
    }

    AuditLog auditLog() {
        return server.config().audit();
    }

    private BrowserAccess browsers() {
        return server.config().browsers();
    }

    /** Returns whether a Host header is allowed. The last accepted name is cached. */
    boolean acceptsHost(@Nullable String host) {
        if (host == null || host.equals(acceptedHost)) {
            return true;
        }
        boolean isAccepted = browsers().hosts().test(host);
        if (isAccepted) {
            acceptedHost = host;
        }
        return isAccepted;
    }

    LoopContext loop() {
        return loop;
    }

    /** Returns whether the client has closed its side of the connection. */
    boolean hasInputEnded() {
        return inputEnded;
    }

    /** Returns the ends of a request's body, until that request is begun or refused. */
    BodyExcerpt excerptOf(HttpHead request) {
        return request.equals(assembly.head()) ? assembly.excerpt() : BodyExcerpt.NONE;
    }

    boolean isInLoop() {
        return loop.eventLoop().inEventLoop();
    }

    /** Runs a task later in the event loop, or drops it if the loop has shut down. */
    void runInLoop(Runnable task) {
        try {
            loop.eventLoop().execute(task);
        } catch (RejectedExecutionException closed) {
            LOG.debug("An answer came after the server was closed");
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        loop.add(this);
        ctx.fireChannelActive();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        isClosed = true;
        onInputEnded();
        loop.remove(this);
        dropInput();
        for (Exchange exchange : pending) {
            exchange.discard();
        }
        pending.clear();
        clearUnlessParsing();
        ctx.fireChannelInactive();
    }

    // Requests.

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (state == State.OPEN && message instanceof ByteBuf bytes) {
            if (input.isEmpty()) {
                inputReadAtNanos = System.nanoTime();
            }
            input.add(bytes);
            processInput();
            if (blocked != null) {
                updateReading();
            }
        } else {
            ReferenceCountUtil.release(message);
        }
    }

    /** Processes the input in order, until reading stops or a request blocks. */
    private void processInput() {
        while (reading && !isProcessingInput && blocked == null && !input.isEmpty()) {
            ByteBuf bytes = input.element();
            isProcessingInput = true;
            try {
                if (state == State.OPEN && bytes.isReadable()) {
                    parser.step(bytes);
                }
            } catch (MalformedRequestException malformed) {
                refuseMalformed(malformed);
            } finally {
                isProcessingInput = false;
                if (isClosed) {
                    dropInput();
                } else if (state != State.OPEN || !bytes.isReadable()) {
                    input.remove().release();
                }
            }
        }
    }

    private void dropInput() {
        if (!isProcessingInput) {
            input.forEach(ByteBuf::release);
            input.clear();
        }
    }

    private void refuseMalformed(MalformedRequestException malformed) {
        LOG.debug("A request is refused: {}", malformed.getMessage());
        if (assembly.head() == null) {
            var _ = assembly.begin(HttpHead.ofMalformedRequest());
        }
        refuse(HttpResponseStatus.BAD_REQUEST);
    }

    @Override
    public void onHead(HttpHead request) {
        headReadAtNanos = inputReadAtNanos;
        headSinceNanos = System.nanoTime();
        isPipelining |= !pending.isEmpty() || flushScheduled;
        assembly.begin(request).ifPresentOrElse(this::refuse, () -> continueIfExpected(request));
    }

    @Override
    public void onBody(ByteBuf part) {
        assembly.append(part, loop.scheduler().hasBacklog()).ifPresent(this::refuse);
    }

    @Override
    public void onEnd() {
        HttpHead request = assembly.head();
        if (request == null || state != State.OPEN) {
            return;
        }
        isContinuePending = false;
        Exchange exchange = newExchange(request);
        pending.add(exchange);
        if (server.isStopping().get()) {
            exchange.closeAfter();
        }
        if (!exchange.keepAlive()) {
            state = State.DRAINING;
        }
        RequestHead head = exchange.head();
        // The request counts for its operation even if its body is never parsed.
        exchange.protocol().operationOf(head).ifPresent(head::setOperation);
        if (assembly.refusal() == null) {
            if (!sender.isVerified() && head.operation() != null && loop.scheduler().hasBacklog()) {
                server.frontDoor().identify(exchange, assembly.body());
            }
            RequestKind kind =
                    RequestKind.of(head.operation(), assembly.body().length(), assembly::tableHash);
            var permit =
                    loop.scheduler()
                            .arrive(this, sender, kind, exchange.accounting().receivedAtNanos());
            exchange.accounting().setPermit(permit);
            if (!loop.scheduler().beginOrQueue(permit)) {
                blocked = exchange;
                return;
            }
        }
        begin(exchange);
    }

    @Override
    public void onRefused() {
        isAbandoned = inputEnded;
        assembly.drop(Overload.ROUTER);
        onAdmitted();
    }

    /** Begins the request that was queued, and continues with the input behind it. */
    @Override
    public void onAdmitted() {
        Exchange exchange = Objects.requireNonNull(blocked);
        exchange.accounting().onDequeued();
        HttpHead request = assembly.head();
        try {
            if (request == null || exchange.isOver()) {
                exchange.accounting().leaveWindow();
                assembly.clear();
            } else {
                begin(exchange);
            }
            if (!isParsing) {
                resume();
            }
        } catch (RuntimeException bug) {
            fail(bug);
        }
    }

    private void resume() {
        blocked = null;
        updateReading();
        processInput();
        if (inputEnded) {
            endInput();
        }
    }

    private void clearUnlessParsing() {
        if (!isParsing) {
            assembly.clear();
        }
    }

    /**
     * Parses the current request on another thread, and passes the result to the consumer in the
     * event loop.
     */
    void parseOffLoop(
            Exchange exchange, Supplier<ApiRequest> parser, Consumer<ApiRequest> consumer) {
        isParsing = true;
        blocked = exchange;
        var _ =
                CompletableFuture.supplyAsync(parser, server.largeBodies().parsers())
                        .thenAcceptAsync(consumer, loop::runAfterIo)
                        .whenCompleteAsync(
                                (_, failure) -> endParsing(exchange, failure), this::runInLoop);
    }

    private void endParsing(Exchange exchange, @Nullable Throwable failure) {
        try {
            isParsing = false;
            isAbandoned |= exchange.isAbandoned();
            if (failure != null) {
                ApiFrontDoor.fail(exchange, Objects.requireNonNull(failure.getCause()));
            }
            assembly.clear();
            resume();
        } catch (RuntimeException bug) {
            fail(bug);
        }
    }

    private void begin(Exchange exchange) {
        try {
            Overload refusal =
                    isAbandoned || exchange.isAbandoned() ? Overload.ROUTER : assembly.refusal();
            isAbandoned |= exchange.isAbandoned();
            if (refusal == null) {
                server.frontDoor().handle(exchange, assembly.body());
            } else {
                exchange.fail(refusal.error());
            }
        } finally {
            clearUnlessParsing();
        }
        loop.scheduler().recordUse(sender, exchange.accounting().receivedAtNanos());
        updateReading();
    }

    private Exchange newExchange(HttpHead request) {
        long now = System.nanoTime();
        long answerNanos = server.config().timeouts().answer().toNanos();
        RequestHead head =
                new RequestHead(request, client, browsers(), server.frontDoor().acceptsAnyKey());
        return new Exchange(
                this,
                head,
                server.frontDoor().protocolOf(head),
                new RequestAccounting.Times(
                        hasAnswered && !isPipelining
                                ? OptionalLong.of(idleSinceNanos)
                                : OptionalLong.empty(),
                        headReadAtNanos,
                        now,
                        now + answerNanos));
    }

    /**
     * Answers with only a status, and accepts no more requests, since the start of the next one is
     * unknown.
     */
    private void refuse(HttpResponseStatus status) {
        HttpHead request = assembly.head();
        state = State.DRAINING;
        if (request == null) {
            finishIfDone();
            return;
        }
        Exchange exchange = newExchange(request);
        exchange.closeAfter();
        pending.add(exchange);
        assembly.clear();
        exchange.respond(HttpResponses.bare(status, exchange.head()));
    }

    private void continueIfExpected(HttpHead request) {
        if (request.expectsContinue()) {
            isContinuePending = true;
            sendContinueIfWanted();
        }
    }

    private void sendContinueIfWanted() {
        if (isContinuePending && pending.isEmpty()) {
            isContinuePending = false;
            var _ = channel.write(Unpooled.wrappedBuffer(CONTINUE));
            scheduleFlush();
        }
    }

    /**
     * Stops reading while requests are backed up or the client does not read its responses, and
     * resumes afterwards.
     */
    private void updateReading() {
        boolean hasCapacity =
                pending.size() < server.config().limits().pipelined() && channel.isWritable();
        boolean isBackedUp = blocked != null && hasWaitingInput();
        boolean read = state != State.OPEN || (hasCapacity && !isBackedUp);
        if (!isClosed && reading != read) {
            reading = read;
            processInput();
            // The waiting input may have stopped the reading again.
            channel.config().setAutoRead(reading);
        }
    }

    private boolean hasWaitingInput() {
        return input.size() > 1 || (!input.isEmpty() && input.element().isReadable());
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        writableAtNanos = System.nanoTime();
        updateReading();
        ctx.fireChannelWritabilityChanged();
    }

    // Responses.

    /**
     * Serializes and sends an answer. The caller must be in the event loop, and have claimed the
     * exchange.
     */
    void respond(Exchange exchange, ApiResponse answer) {
        Response response;
        try {
            response = exchange.format().success(exchange.head(), answer, channel.alloc());
        } catch (RuntimeException bug) {
            LOG.error(
                    "The answer to request {} cannot be written", exchange.head().requestId(), bug);
            respond(exchange, HttpResponses.INTERNAL_ERROR);
            return;
        }
        exchange.accounting().count(RequestOutcome.SUCCESS);
        respond(exchange, response);
    }

    /**
     * Serializes a large answer on another thread, and only then claims the exchange. Any thread
     * may call it.
     */
    void writeOffLoop(Exchange exchange, ApiResponse answer) {
        server.largeBodies().write(() -> writeLarge(exchange, answer));
    }

    private void writeLarge(Exchange exchange, ApiResponse answer) {
        if (exchange.isOver() || exchange.isAbandoned()) {
            exchange.fail(Overload.ROUTER.error());
            return;
        }
        if (!exchange.reservation().tryReserve(0)) {
            // Responses may exceed the budget, and earlier ones already have.
            exchange.fail(Overload.MEMORY.error());
            return;
        }
        try {
            Response written = exchange.format().success(exchange.head(), answer, channel.alloc());
            runInLoop(() -> exchange.sendSerialized(answer, written));
        } catch (RuntimeException bug) {
            LOG.error(
                    "The answer to request {} cannot be written", exchange.head().requestId(), bug);
            exchange.fail(HttpResponses.INTERNAL_ERROR);
        }
    }

    /** Sends an error. The caller must be in the event loop, and have claimed the exchange. */
    void respond(Exchange exchange, ApiError error) {
        exchange.accounting().count(error);
        respond(exchange, exchange.format().error(exchange.head(), error, channel.alloc()));
    }

    /**
     * Sends a response after those to earlier requests. The caller must be in the event loop, and
     * have claimed the exchange.
     */
    void respond(Exchange exchange, Response response) {
        exchange.accounting().leaveWindow();
        if (isClosed) {
            response.discard();
            return;
        }
        exchange.memory().forceReserve(response.bodyBytes());
        exchange.setResponse(response);
        writeReady();
    }

    void writeReady() {
        if (isClosed) {
            return;
        }
        Exchange first = pending.peek();
        Response response = first == null ? null : first.response();
        while (first != null && response != null) {
            pending.remove();
            write(first, response);
            first = pending.peek();
            response = first == null ? null : first.response();
        }
        if (pending.isEmpty()) {
            idleSinceNanos = System.nanoTime();
            sendContinueIfWanted();
            finishIfDone();
        }
        updateReading();
    }

    private void write(Exchange exchange, Response response) {
        hasAnswered = true;
        boolean last = !exchange.keepAlive() || (state == State.DRAINING && pending.isEmpty());
        ConnectionHeader connection =
                exchange.head().isHttp10() ? ConnectionHeader.KEEP_ALIVE : ConnectionHeader.OPEN;
        ByteBuf bytes =
                response.encode(
                        loop.head(), loop.date(), last ? ConnectionHeader.CLOSE : connection);
        int bodyBytes = response.bodyBytes();
        BufferBudget.AccountShare budget = exchange.memory();
        var _ =
                channel.write(bytes)
                        .addListener(written -> {
                            budget.release(bodyBytes);
                            if (!written.isSuccess()) {
                                close();
                            }
                        });
        scheduleFlush();
    }

    private void scheduleFlush() {
        if (!flushScheduled) {
            flushScheduled = true;
            loop.scheduleFlush(this);
        }
    }

    /** Sends what was written; see {@link LoopContext#scheduleFlush}. */
    void flush() {
        flushScheduled = false;
        channel.flush();
    }

    // Closing.

    /** Closes this connection in favour of a new one. If it is unused, it does not linger. */
    void evict() {
        if (pending.isEmpty()
                && (!hasAnswered || System.nanoTime() - idleSinceNanos >= EVICTABLE_IDLE_NANOS)) {
            close();
        } else {
            closeWhenDone();
        }
    }

    /** Accepts no more requests, and closes once those in flight are answered. */
    void closeWhenDone() {
        if (state == State.OPEN) {
            state = State.DRAINING;
            if (blocked == null) {
                assembly.clear();
            }
            finishIfDone();
            updateReading();
        }
    }

    private void finishIfDone() {
        if (state == State.DRAINING && pending.isEmpty()) {
            state = State.LINGERING;
            lingerSinceNanos = System.nanoTime();
            channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(written -> shutDownOutput());
        }
    }

    private void shutDownOutput() {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        if (inputEnded) {
            close();
        } else if (tls == null) {
            var _ = channel.shutdownOutput();
        } else {
            // TLS's close_notify goes first: it shows the client that nothing was truncated.
            tls.closeOutbound().addListener(closed -> channel.shutdownOutput());
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelInputShutdownEvent
                || event.equals(SslCloseCompletionEvent.SUCCESS)) {
            onInputEnded();
            if (state == State.LINGERING) {
                close();
            }
            endInput();
        }
        ctx.fireUserEventTriggered(event);
    }

    private void onInputEnded() {
        if (!inputEnded) {
            inputEnded = true;
            long now = System.nanoTime();
            List.copyOf(pending).forEach(exchange -> exchange.accounting().onDisconnect(now));
        }
    }

    /**
     * Starts to close after the end of input, unless a request is blocked: those that were read
     * behind it are still answered.
     */
    private void endInput() {
        if (blocked == null) {
            closeWhenDone();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        fail(cause);
    }

    private void fail(Throwable cause) {
        boolean notTls =
                cause instanceof DecoderException && cause.getCause() instanceof SSLException;
        if (cause instanceof IOException || notTls) {
            LOG.debug("Connection lost", cause);
        } else {
            LOG.error("Connection closed by an error", cause);
        }
        close();
    }

    void close() {
        var _ = channel.close();
    }

    /** Fails requests or closes the connection where a timeout has expired. */
    void checkTimeouts(long nowNanos) {
        HttpServerConfig.Timeouts timeouts = server.config().timeouts();
        if (state == State.LINGERING) {
            if (hasExpired(lingerSinceNanos, timeouts.linger(), nowNanos)) {
                close();
            }
            return;
        }
        if (channel.isWritable()) {
            writableAtNanos = nowNanos;
        } else if (hasExpired(writableAtNanos, timeouts.write(), nowNanos)) {
            close();
            return;
        }
        failOverdue(nowNanos);
        if (assembly.head() != null) {
            if (blocked == null && hasExpired(headSinceNanos, timeouts.body(), nowNanos)) {
                refuse(HttpResponseStatus.REQUEST_TIMEOUT);
            }
        } else if (pending.isEmpty() && hasExpired(idleSinceNanos, timeouts.idle(), nowNanos)) {
            closeWhenDone();
        }
    }

    /** Fails the requests that are past their deadline, oldest first. */
    private void failOverdue(long nowNanos) {
        Exchange first = pending.peek();
        while (first != null
                && first != blocked
                && nowNanos - first.accounting().deadlineNanos() >= 0) {
            first.fail(HttpResponses.INTERNAL_ERROR);
            Exchange next = pending.peek();
            // An answer may be on its way from another thread.
            first = next == first ? null : next;
        }
    }

    private static boolean hasExpired(long sinceNanos, Duration timeout, long nowNanos) {
        return nowNanos - sinceNanos >= timeout.toNanos();
    }
}
