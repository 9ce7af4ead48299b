package dev.stator.server.network.outbound;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.CodecException;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Calls one URL over one HTTP/1.1 connection, and waits for each answer. It connects for the first
 * call, and after a failure. It retries nothing, follows no redirect, and bounds each call in time
 * and each answer in size. Owned by one thread, which is best a virtual one.
 *
 * <p>A new instance opens its own connection, so it shows whether the peer still accepts any.
 * {@link IdleConnections} keeps instances between calls.
 */
public final class ClientConnection implements AutoCloseable {
    private static final int READ_BYTES = 4 << 10;

    private static final int HEADER_BYTES_MAX = 64 << 10;

    /** The bytes allowed for headers and chunk sizes, in addition to twice the body's limit. */
    private static final int FRAMING_BYTES = 2 * HEADER_BYTES_MAX;

    private static final long CONSTANT_USE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final URI url;
    private final Dialer dialer;
    private final Duration timeout;
    private final int answerBytesMax;

    private Duration connectTimeout;
    private @Nullable InetSocketAddress address;
    private @Nullable HttpSocket current;
    private boolean hasConnected;

    /** How the server is reached and authenticated. */
    public enum Route {
        /** Uses a proxy, if there is one. The certificate must be trusted and name the host. */
        EXTERNAL,

        /**
         * Connects directly, and accepts any certificate that is valid now: a node knows neither
         * the authorities nor the names that clients use. Secrets must not leave the machine.
         */
        OWN_NODE
    }

    /** The body of a request. */
    public interface Upload {
        int length();

        void writeTo(OutputStream out) throws IOException;

        /**
         * Returns the size of the socket's send buffer, or zero for the default. It bounds the
         * kernel memory that a stalled server ties up.
         */
        default int sendBufferBytes() {
            return 0;
        }

        static Upload of(byte[] body) {
            return new Upload() {
                @Override
                public int length() {
                    return body.length;
                }

                @Override
                public void writeTo(OutputStream out) throws IOException {
                    out.write(body);
                }
            };
        }
    }

    public record BufferedAnswer(int status, HttpHeaders headers, byte[] body) {}

    /** Reads an answer while it arrives. The connection discards the unread rest of the body. */
    public interface AnswerReader<T> {
        T read(int status, HttpHeaders headers, InputStream body) throws IOException;

        /** Returns what the answer means, given the headers that followed its body. */
        default T withTrailers(T answer, HttpHeaders trailers) {
            return answer;
        }
    }

    /** The answer exceeds its size limit. */
    public static final class TooLongException extends IOException {
        private static final long serialVersionUID = 1L;

        TooLongException(int bytesMax) {
            super("the answer has more than " + bytesMax + " bytes");
        }
    }

    /** The answer's headers exceed their size limit. */
    public static final class HeadersTooLongException extends IOException {
        private static final long serialVersionUID = 1L;

        HeadersTooLongException() {
            super("the answer's headers have more than " + HEADER_BYTES_MAX + " bytes");
        }
    }

    /** The proxy has not passed the call on. The message names no address. */
    public static final class ProxyException extends IOException {
        private static final long serialVersionUID = 1L;

        ProxyException(String message) {
            super(message);
        }
    }

    /**
     * @param url its user and password, if any, are sent by basic authentication
     * @param timeout limits a whole call; only the look-up of the host's name can outlast it
     */
    public ClientConnection(URI url, Route route, Duration timeout, int answerBytesMax) {
        this(
                url,
                new Dialer(url, route, Optional.empty(), Optional.empty()),
                timeout,
                answerBytesMax);
    }

    /** Uses the dialer that all connections to the URL's server share. */
    public ClientConnection(URI url, Dialer dialer, Duration timeout, int answerBytesMax) {
        this.url = url;
        this.dialer = dialer;
        this.timeout = timeout;
        this.answerBytesMax = answerBytesMax;
        connectTimeout = timeout;
    }

    /**
     * Sets a shorter timeout for connecting, so that a call fails early if a firewall drops its
     * packets.
     */
    public ClientConnection connectingWithin(Duration limit) {
        connectTimeout = limit.compareTo(timeout) < 0 ? limit : timeout;
        return this;
    }

    /**
     * Posts a body and returns the answer, whatever its status.
     *
     * @throws IOException if no answer arrives within the limits; the server may still have acted
     */
    public BufferedAnswer post(Map<String, String> headers, byte[] body) throws IOException {
        return post(headers, Upload.of(body), ClientConnection::readFully);
    }

    /** Posts a request, and streams both bodies without copying them. */
    public <T> T post(Map<String, String> headers, Upload body, AnswerReader<T> reader)
            throws IOException {
        return call(HttpMethod.POST, headers, body, reader);
    }

    /** Returns the answer to a GET, whatever its status. */
    public BufferedAnswer get(Map<String, String> headers) throws IOException {
        return call(HttpMethod.GET, headers, Upload.of(new byte[0]), ClientConnection::readFully);
    }

    private static BufferedAnswer readFully(int status, HttpHeaders headers, InputStream body)
            throws IOException {
        return new BufferedAnswer(status, headers, body.readAllBytes());
    }

    private <T> T call(
            HttpMethod method, Map<String, String> headers, Upload body, AnswerReader<T> reader)
            throws IOException {
        if (current != null && current.hasStrayBytes()) {
            close();
        }
        hasConnected = current != null;
        long startNanos = System.nanoTime();
        HttpSocket used = current == null ? connect(body) : current;
        current = used;
        hasConnected = true;
        // The timeout of a socket would end neither a write nor an answer that trickles.
        long leftNanos = timeout.toNanos() - (System.nanoTime() - startNanos);
        CompletableFuture<Boolean> isLate =
                new CompletableFuture<Boolean>()
                        .completeOnTimeout(true, leftNanos, TimeUnit.NANOSECONDS);
        isLate.thenAccept(late -> {
            if (late) {
                used.abort();
            }
        });
        boolean isReusable = false;
        try {
            try {
                used.send(method, headers, body);
            } catch (SocketException e) {
                return readEarlyRefusal(used, reader, e);
            }
            T answer = used.receive(reader);
            isReusable = used.isKeptAlive;
            return answer;
        } catch (IOException | CodecException e) {
            avoidAddress();
            if (isLate.isDone() || e instanceof SocketTimeoutException) {
                throw timedOut(timeout);
            }
            throw e instanceof IOException failure
                    ? failure
                    : new IOException("the answer is broken", e);
        } finally {
            if (!isLate.complete(false) || !isReusable) {
                close();
            }
        }
    }

    private HttpSocket connect(Upload body) throws IOException {
        Dialer.Connected connected;
        try {
            connected = dialer.connect(connectTimeout);
        } catch (SocketTimeoutException _) {
            throw timedOut(connectTimeout);
        }
        address = connected.address();
        try {
            if (body.sendBufferBytes() > 0) {
                connected.plain().setSendBufferSize(body.sendBufferBytes());
            }
        } catch (SocketException e) {
            Dialer.abort(connected.plain());
            throw e;
        }
        return new HttpSocket(connected);
    }

    private static SocketTimeoutException timedOut(Duration limit) {
        return new SocketTimeoutException("no answer in " + limit.toMillis() + " ms");
    }

    /** Closes the connection. The next one begins with another address, if the name has one. */
    public void avoidAddress() {
        if (address != null) {
            dialer.avoid(address);
        }
        close();
    }

    /**
     * Reads the answer after the send has failed. A server may refuse a call by its headers and
     * close the connection. It cannot have served such a call, so a success status is not believed.
     */
    private <T> T readEarlyRefusal(HttpSocket used, AnswerReader<T> reader, SocketException unsent)
            throws IOException {
        return used.receive((status, head, in) -> {
            if (HttpStatusClass.SUCCESS.contains(status)) {
                throw unsent;
            }
            return reader.read(status, head, in);
        });
    }

    /** Returns false if nothing of the last call has reached the server. */
    public boolean hasConnected() {
        return hasConnected;
    }

    /**
     * Checks whether the server has closed the connection, so that the next call reconnects. The
     * check takes a millisecond, so it is skipped while the connection is in constant use.
     */
    public void probe() {
        if (current != null && !current.isInConstantUse() && current.isClosedByPeer()) {
            close();
        }
    }

    @Override
    public void close() {
        if (current != null) {
            current.abort();
            try {
                current.codec.finishAndReleaseAll();
            } catch (CodecException _) {
                // An answer was left half read, and its call has failed.
            }
            current = null;
        }
    }

    /** One socket, with Netty's codec of HTTP on the caller's thread. */
    private final class HttpSocket {
        private final Socket plain;
        private final Socket socket;
        private final Optional<HttpProxy> forwarder;
        private final EmbeddedChannel codec =
                new EmbeddedChannel(
                        new HttpClientCodec(
                                new HttpDecoderConfig().setMaxHeaderSize(HEADER_BYTES_MAX),
                                false,
                                false));
        private final byte[] received = new byte[READ_BYTES];
        private boolean isKeptAlive;
        private long receivedBytes;
        private long answers;
        private long answeredNanos;

        HttpSocket(Dialer.Connected connected) {
            plain = connected.plain();
            socket = connected.socket();
            forwarder = connected.forwarder();
            codec.config().setAllocator(new UnpooledByteBufAllocator(false));
        }

        /**
         * Returns whether bytes have arrived after the last answer. They would be mistaken for the
         * next answer.
         */
        boolean hasStrayBytes() {
            try {
                return plain.getInputStream().available() + socket.getInputStream().available() > 0;
            } catch (IOException _) {
                return true;
            }
        }

        boolean isInConstantUse() {
            return answers > 1 && System.nanoTime() - answeredNanos < CONSTANT_USE_NANOS;
        }

        boolean isClosedByPeer() {
            try {
                plain.setSoTimeout(1);
                try {
                    socket.getInputStream().read(received, 0, 1);
                    return true;
                } catch (SocketTimeoutException _) {
                    plain.setSoTimeout(0);
                    return false;
                }
            } catch (IOException _) {
                return true;
            }
        }

        void send(HttpMethod method, Map<String, String> headers, Upload body) throws IOException {
            String authority = Dialer.authorityOf(url);
            String target =
                    (forwarder.isPresent() ? "http://" + authority : "")
                            + (url.getRawPath().isEmpty() ? "/" : url.getRawPath())
                            + (url.getRawQuery() == null ? "" : "?" + url.getRawQuery());
            HttpRequest request = new DefaultHttpRequest(HttpVersion.HTTP_1_1, method, target);
            request.headers().set("Host", authority).set("User-Agent", "stator");
            if (method.equals(HttpMethod.POST)) {
                request.headers().setInt("Content-Length", body.length());
            }
            if (url.getUserInfo() != null) {
                byte[] secret = url.getUserInfo().getBytes(UTF_8);
                request.headers()
                        .set(
                                "Authorization",
                                "Basic " + Base64.getEncoder().encodeToString(secret));
            }
            forwarder
                    .flatMap(HttpProxy::credentials)
                    .ifPresent(it -> request.headers().set("Proxy-Authorization", it));
            headers.forEach(request.headers()::set);
            codec.writeOutbound(request, LastHttpContent.EMPTY_LAST_CONTENT);
            OutputStream out = new BufferedOutputStream(socket.getOutputStream());
            for (ByteBuf part = codec.readOutbound(); part != null; part = codec.readOutbound()) {
                byte[] bytes = ByteBufUtil.getBytes(part);
                part.release();
                out.write(bytes);
            }
            body.writeTo(out);
            out.flush();
        }

        <T> T receive(AnswerReader<T> reader) throws IOException {
            receivedBytes = 0;
            HttpResponse head = (HttpResponse) next();
            while (head.status().codeClass() == HttpStatusClass.INFORMATIONAL) {
                new AnswerBody().discard();
                head = (HttpResponse) next();
            }
            if (forwarder.isPresent()
                    && head.status().equals(HttpResponseStatus.PROXY_AUTHENTICATION_REQUIRED)) {
                hasConnected = false;
                throw new ProxyException("the proxy answered with status " + head.status().code());
            }
            // The status of a refusal counts even if its body is too long.
            if (head.status().codeClass() == HttpStatusClass.SUCCESS
                    && HttpUtil.getContentLength(head, 0L) > answerBytesMax) {
                throw new TooLongException(answerBytesMax);
            }
            AnswerBody body = new AnswerBody();
            T answer = reader.read(head.status().code(), head.headers(), body);
            body.discard();
            answers++;
            answeredNanos = System.nanoTime();
            // A body that the status forbids stays in the codec.
            isKeptAlive =
                    HttpUtil.isKeepAlive(head)
                            && body.sizeBytes >= HttpUtil.getContentLength(head, 0L)
                            && codec.isOpen()
                            && codec.inboundMessages().isEmpty();
            return reader.withTrailers(answer, body.trailers);
        }

        /** Returns the next head, or the next part of a body. */
        private HttpObject next() throws IOException {
            while (codec.inboundMessages().isEmpty()) {
                if (!codec.isOpen()) {
                    throw receivedBytes == 0
                            ? new EOFException("the connection was closed")
                            : new IOException("the answer is broken");
                }
                if (receivedBytes > 2L * answerBytesMax + FRAMING_BYTES) {
                    throw new TooLongException(answerBytesMax);
                }
                if (receivedBytes >= READ_BYTES) {
                    yieldCarrier();
                }
                int length = socket.getInputStream().read(received);
                if (length < 0) {
                    codec.finish(); // Ends an answer that states no length.
                } else {

                    receivedBytes += length;
                    codec.writeInbound(Unpooled.copiedBuffer(received, 0, length));
                }
            }
            // After status 101 the codec passes plain bytes on.
            if (codec.readInbound() instanceof HttpObject part) {
                if (part.decoderResult().isSuccess()) {
                    return part;
                }
                if (part.decoderResult().cause() instanceof TooLongHttpHeaderException) {
                    throw new HeadersTooLongException();
                }
            }
            throw new IOException("the answer is broken");
        }

        @SuppressWarnings(
                "ThreadPriorityCheck") // A virtual thread that never waits keeps its carrier.
        private static void yieldCarrier() {
            Thread.yield();
        }

        /** The body of one answer. */
        private final class AnswerBody extends InputStream {
            private ByteArrayInputStream part = new ByteArrayInputStream(new byte[0]);
            private long sizeBytes;
            private boolean isLast;
            private HttpHeaders trailers = EmptyHttpHeaders.INSTANCE;

            @Override
            public int read() throws IOException {
                return filled().read();
            }

            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                return length == 0 ? 0 : filled().read(target, offset, length);
            }

            void discard() throws IOException {
                while (!isLast) {
                    readNextPart();
                }
            }

            private ByteArrayInputStream filled() throws IOException {
                while (part.available() == 0 && !isLast) {
                    readNextPart();
                }
                return part;
            }

            private void readNextPart() throws IOException {
                HttpContent content = (HttpContent) next();
                part = new ByteArrayInputStream(ByteBufUtil.getBytes(content.content()));
                if (content instanceof LastHttpContent end) {
                    isLast = true;
                    trailers = end.trailingHeaders();
                }
                content.release();
                sizeBytes += part.available();
                if (sizeBytes > answerBytesMax) {
                    throw new TooLongException(answerBytesMax);
                }
            }
        }

        /** Aborts a blocked read or write. Any thread may call it. */
        void abort() {
            Dialer.abort(plain);
        }
    }
}
