package dev.stator.server.canary;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.stator.core.wire.CanaryMessage.Entrance;
import dev.stator.interchange.canary.Connection;
import dev.stator.server.auth.CanaryKey;
import dev.stator.server.config.Endpoint;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * A round's connection to the port where a node listens for clients. Owned by one thread.
 *
 * <p>It owns its socket. The pool of {@code HttpURLConnection} would carry old connections into new
 * rounds, and so hide that a node accepts no more.
 */
final class NodeConnection implements Connection, AutoCloseable {
    private static final int TIMEOUT_MILLIS = (int) TimeUnit.SECONDS.toMillis(TIMEOUT_SECONDS);
    private static final int HEAD_BYTES_MAX = 8 << 10;
    private static final int END_OF_HEAD = 0x0d0a0d0a;

    /** A node states the length of every answer. No page of the API has eight digits. */
    private static final Pattern HEAD =
            Pattern.compile("(?is)HTTP/1\\.1 ([0-9]{3}).*?\r\ncontent-length: *([0-9]{1,7})\r\n.*");

    private final URI url;
    private final CanaryKey.Signer signer;
    private @Nullable Socket socket;

    NodeConnection(Entrance entrance) {
        url = URI.create(entrance.url());
        signer = new CanaryKey(entrance.secret()).signerFor(url.getRawAuthority());
    }

    @Override
    public Reply call(String target, byte[] body) throws IOException {
        StringBuilder head =
                new StringBuilder("POST / HTTP/1.1\r\nContent-Type: application/x-amz-json-1.0");
        head.append("\r\nHost: ").append(url.getRawAuthority());
        head.append("\r\nContent-Length: ").append(body.length);
        signer.headers(target, body, Instant.now())
                .forEach((name, value) ->
                        head.append("\r\n").append(name).append(": ").append(value));
        ByteArrayOutputStream request = new ByteArrayOutputStream();
        request.writeBytes(head.append("\r\n\r\n").toString().getBytes(ISO_8859_1));
        request.writeBytes(body);
        try {
            Socket open = socket == null ? connect() : socket;
            open.getOutputStream().write(request.toByteArray());
            return read(new BufferedInputStream(open.getInputStream()));
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    private Socket connect() throws IOException {
        // A URI has no host where the name has an underscore, as those of containers may.
        Endpoint endpoint = Endpoint.parse(url.getRawAuthority());
        Socket plain = new Socket(Proxy.NO_PROXY);
        socket = plain;
        plain.setTcpNoDelay(true);
        plain.setSoTimeout(TIMEOUT_MILLIS);
        plain.connect(endpoint.resolve(), TIMEOUT_MILLIS);
        if (url.getScheme().equals("https")) {
            socket =
                    ValidCertificates.SOCKETS.createSocket(
                            plain, endpoint.host(), endpoint.port(), true);
        }
        return socket;
    }

    private static Reply read(InputStream in) throws IOException {
        StringBuilder head = new StringBuilder();
        for (int last = 0; last != END_OF_HEAD && head.length() < HEAD_BYTES_MAX; ) {
            int next = in.read();
            if (next < 0) {
                throw new EOFException("the connection was closed");
            }
            head.append((char) next);
            last = (last << Byte.SIZE) | next;
        }
        Matcher parts = HEAD.matcher(head);
        if (!parts.matches()) {
            throw new IOException("the answer is not that of a node");
        }
        int length = Integer.parseInt(parts.group(2));
        byte[] body = in.readNBytes(length);
        if (body.length < length) {
            throw new EOFException("the connection was closed within an answer");
        }
        return new Reply(Integer.parseInt(parts.group(1)), body);
    }

    @Override
    public void close() {
        Socket open = socket;
        socket = null;
        if (open != null) {
            try {
                open.close();
            } catch (IOException _) {
                // Every call has had its answer or its failure.
            }
        }
    }

    /**
     * Accepts every certificate that is valid now. A node knows neither the authorities nor the
     * names that clients use. A canary sends nothing secret: a signature does not reveal its key.
     */
    private static final class ValidCertificates implements X509TrustManager {
        static final SSLSocketFactory SOCKETS = sockets();

        private static SSLSocketFactory sockets() {
            try {
                SSLContext context = SSLContext.getInstance("TLS");
                context.init(null, new TrustManager[] {new ValidCertificates()}, null);
                return context.getSocketFactory();
            } catch (GeneralSecurityException missing) {
                throw new IllegalStateException("every Java has TLS", missing);
            }
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType)
                throws CertificateException {
            chain[0].checkValidity();
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType)
                throws CertificateException {
            throw new CertificateException("a canary takes no connections");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
