package dev.stator.server.network.outbound;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.stator.interchange.Proxy;
import dev.stator.server.config.Endpoint;
import dev.stator.server.network.outbound.ClientConnection.ProxyException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The client side of an HTTP proxy: its credentials and CONNECT tunnels. */
record HttpProxy(Proxy proxy) {
    private static final int HEAD_BYTES_MAX = 16 << 10;
    private static final Pattern STATUS = Pattern.compile("HTTP/1\\.[01] ([0-9]{3})\\s");

    /** Converts the proxy that Java has selected, or returns empty if it is not an HTTP proxy. */
    static Optional<HttpProxy> of(java.net.Proxy chosen) {
        return chosen.type() == java.net.Proxy.Type.HTTP
                        && chosen.address() instanceof InetSocketAddress address
                ? Optional.of(
                        new HttpProxy(new Proxy(address.getHostString(), address.getPort(), "")))
                : Optional.empty();
    }

    String host() {
        return proxy.host();
    }

    int port() {
        return proxy.port();
    }

    /** Returns the value of the header Proxy-Authorization. */
    Optional<String> credentials() {
        return proxy.userInfo().isEmpty()
                ? Optional.empty()
                : Optional.of(proxy.basicCredentials());
    }

    /**
     * Opens a CONNECT tunnel over a connection to the proxy. It reads no byte beyond the proxy's
     * answer.
     */
    void tunnel(Socket socket, Endpoint peer) throws IOException {
        String request =
                "CONNECT %s HTTP/1.1\r\nHost: %s\r\n%s\r\n"
                        .formatted(peer, peer, proxy.authorization());
        socket.getOutputStream().write(request.getBytes(ISO_8859_1));
        InputStream in = socket.getInputStream();
        StringBuilder head = new StringBuilder();
        for (int lineEnds = 0; lineEnds < 2; ) {
            int next = in.read();
            if (next < 0 || head.length() == HEAD_BYTES_MAX) {
                throw new ProxyException("the proxy's answer is broken");
            }
            head.append((char) next);
            if (next != '\r') {
                lineEnds = next == '\n' ? lineEnds + 1 : 0;
            }
        }
        Matcher status = STATUS.matcher(head);
        if (!status.lookingAt()) {
            throw new ProxyException("the proxy's answer is broken");
        }
        if (!status.group(1).startsWith("2")) {
            throw new ProxyException("the proxy answered with status " + status.group(1));
        }
    }
}
