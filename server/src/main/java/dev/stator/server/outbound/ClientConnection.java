package dev.stator.server.outbound;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.server.config.Endpoint;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.CodecException;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * Posts to one URL over one HTTP/1.1 connection, and waits for each answer. It connects for the
 * first call, and after a failure. It retries nothing, follows no redirect, and bounds each call in
 * time and each answer in size. Owned by one thread, which is best a virtual one.
 *
 * <p>There is no pool, so a new instance shows whether the peer still accepts connections.
 */
public final class ClientConnection implements AutoCloseable {
    private static final int READ_BYTES = 16 << 10;

    private final URI url;
    private final Route route;
    private final Duration timeout;
    private final int answerBytesMax;

    /** The host and port. A URI has no host where the name has an underscore, as in containers. */
    private final String authority;

    private @Nullable Link link;

    /** How the peer is reached and recognised. */
    public enum Route {
        /** Through Java's proxy, if any. The certificate must be trusted, and name the host. */
        EXTERNAL,

        /**
         * Directly, with any certificate that is valid now: a node knows neither the authorities
         * nor the names that clients use. Nothing secret may be sent.
         */
        OWN_NODE
    }

    public record Answer(int status, HttpHeaders headers, byte[] body) {}

    /**
     * @param url whose user and password, if any, are sent by basic authentication
     * @param timeout of a whole call; only the look-up of the host's name can outlast it
     */
    public ClientConnection(URI url, Route route, Duration timeout, int answerBytesMax) {
        this.url = url;
        this.route = route;
        this.timeout = timeout;
        this.answerBytesMax = answerBytesMax;
        authority = url.getRawAuthority().replaceAll(".*@|:$", "");
    }

    /**
     * Returns the answer, whatever its status.
     *
     * @throws IOException if there is none within the bounds; the peer may have acted all the same
     */
    public Answer post(Map<String, String> headers, byte[] body) throws IOException {
        Link used = link == null ? new Link() : link;
        link = used;
        // The timeout of a socket would end neither a write nor an answer that trickles.
        CompletableFuture<Boolean> isLate =
                new CompletableFuture<Boolean>()
                        .completeOnTimeout(true, timeout.toMillis(), TimeUnit.MILLISECONDS);
        isLate.thenAccept(late -> {
            if (late) {
                used.cut();
            }
        });
        boolean isReusable = false;
        try {
            used.send(headers, body);
            Answer answer = used.receive();
            isReusable = used.isKeptAlive;
            return answer;
        } catch (TooLongFrameException e) {
            throw new IOException("the answer has more than " + answerBytesMax + " bytes", e);
        } catch (IOException | CodecException e) {
            if (isLate.isDone()) {
                throw new SocketTimeoutException("no answer in " + timeout.toMillis() + " ms");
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

    @Override
    public void close() {
        if (link != null) {
            link.cut();
            try {
                link.codec.finishAndReleaseAll();
            } catch (CodecException _) {
                // An answer was left half read, and its call has failed.
            }
            link = null;
        }
    }

    /** One socket, with Netty's codec of HTTP on the caller's thread. */
    private final class Link {
        private final boolean isEncrypted = url.getScheme().equalsIgnoreCase("https");
        private final Proxy proxy =
                route == Route.OWN_NODE
                        ? Proxy.NO_PROXY
                        : ProxySelector.getDefault().select(url).getFirst();

        /** A proxy forwards plain requests; for TLS the socket opens a tunnel. */
        private final boolean isForwarded = proxy.type() == Proxy.Type.HTTP && !isEncrypted;

        private final Socket plain = new Socket(isForwarded ? Proxy.NO_PROXY : proxy);
        private final EmbeddedChannel codec =
                new EmbeddedChannel(
                        new HttpClientCodec(), new HttpObjectAggregator(answerBytesMax));
        private final byte[] received = new byte[READ_BYTES];
        private Socket socket = plain;
        private boolean isKeptAlive;

        private void connect() throws IOException {
            codec.config().setAllocator(new UnpooledByteBufAllocator(false));
            Endpoint peer =
                    Endpoint.parse(
                            authority.matches(".*:[0-9]+")
                                    ? authority
                                    : authority + (isEncrypted ? ":443" : ":80"));
            plain.setTcpNoDelay(true);
            // Java opens a tunnel over a second socket, which only these timeouts end.
            int millis = Math.toIntExact(timeout.toMillis());
            plain.setSoTimeout(millis);
            plain.connect(addressOf(peer), millis);
            if (isEncrypted && route == Route.OWN_NODE) {
                socket =
                        ValidCertificates.SOCKETS.createSocket(
                                plain, peer.host(), peer.port(), true);
            } else if (isEncrypted) {
                SSLSocketFactory sockets = (SSLSocketFactory) SSLSocketFactory.getDefault();
                SSLSocket tls =
                        (SSLSocket) sockets.createSocket(plain, peer.host(), peer.port(), true);
                SSLParameters parameters = tls.getSSLParameters();
                parameters.setEndpointIdentificationAlgorithm("HTTPS");
                tls.setSSLParameters(parameters);
                socket = tls;
            }
        }

        private InetSocketAddress addressOf(Endpoint peer) throws IOException {
            if (proxy.type() != Proxy.Type.HTTP
                    || !(proxy.address() instanceof InetSocketAddress way)) {
                return peer.resolve();
            }
            // A proxy may allow hosts by their names.
            return isForwarded
                    ? new InetSocketAddress(way.getHostString(), way.getPort())
                    : InetSocketAddress.createUnresolved(peer.host(), peer.port());
        }

        void send(Map<String, String> headers, byte[] body) throws IOException {
            if (!plain.isConnected()) {
                connect();
            }
            String target =
                    (isForwarded ? "http://" + authority : "")
                            + (url.getRawPath().isEmpty() ? "/" : url.getRawPath())
                            + (url.getRawQuery() == null ? "" : "?" + url.getRawQuery());
            FullHttpRequest request =
                    new DefaultFullHttpRequest(
                            HttpVersion.HTTP_1_1,
                            HttpMethod.POST,
                            target,
                            Unpooled.wrappedBuffer(body));
            request.headers()
                    .set("Host", authority)
                    .set("User-Agent", "stator")
                    .setInt("Content-Length", body.length);
            if (url.getUserInfo() != null) {
                byte[] secret = url.getUserInfo().getBytes(UTF_8);
                request.headers()
                        .set(
                                "Authorization",
                                "Basic " + Base64.getEncoder().encodeToString(secret));
            }
            headers.forEach(request.headers()::set);
            codec.writeOutbound(request);
            OutputStream out = new BufferedOutputStream(socket.getOutputStream());
            for (ByteBuf part = codec.readOutbound(); part != null; part = codec.readOutbound()) {
                byte[] bytes = ByteBufUtil.getBytes(part);
                part.release();
                out.write(bytes);
            }
            out.flush();
        }

        Answer receive() throws IOException {
            FullHttpResponse response = next();
            while (response.status().codeClass() == HttpStatusClass.INFORMATIONAL) {
                response.release();
                response = next();
            }
            byte[] body = ByteBufUtil.getBytes(response.content());
            response.release();
            if (response.decoderResult().isFailure()) {
                throw new CodecException(response.decoderResult().cause());
            }
            isKeptAlive =
                    HttpUtil.isKeepAlive(response)
                            && codec.isOpen()
                            && codec.inboundMessages().isEmpty();
            return new Answer(response.status().code(), response.headers(), body);
        }

        private FullHttpResponse next() throws IOException {
            while (codec.inboundMessages().isEmpty()) {
                if (!codec.isOpen()) {
                    throw new EOFException("the connection was closed");
                }
                int length = socket.getInputStream().read(received);
                if (length < 0) {
                    codec.finish(); // Ends an answer that states no length.
                } else {
                    codec.writeInbound(Unpooled.copiedBuffer(received, 0, length));
                }
            }
            return codec.readInbound();
        }

        /** Ends a read or write that waits. Any thread may call it. */
        void cut() {
            try {
                plain.close();
            } catch (IOException _) {
                // Every call has its answer or its failure.
            }
        }
    }
}
