package dev.stator.server.endpoint.http;

import dev.stator.router.routing.Caller;
import dev.stator.server.config.TrustedProxies;
import dev.stator.server.network.inbound.Headers;
import io.netty.util.AsciiString;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Determines where the requests of one connection come from. Any thread may call it.
 *
 * <p>A trusted proxy reports the client of each request. Every proxy appends the address of its own
 * peer to X-Forwarded-For, so the client is the last address that is not trusted. Everything before
 * it is the client's own text, and is not read.
 */
final class ClientAddress {
    private static final AsciiString FORWARDED_FOR = AsciiString.cached("x-forwarded-for");
    private static final AsciiString FORWARDED_PROTO = AsciiString.cached("x-forwarded-proto");

    /** Some load balancers add the client's port. */
    private static final Pattern WITH_PORT = Pattern.compile("([\\d.]+|\\[[^\\]]+\\]):\\d{1,5}");

    private final Caller.Connection peer;
    private final TrustedProxies proxies;
    private final boolean isProxied;

    /**
     * @param remote null if the client disconnected at once. An IPv6 address loses its scope
     */
    ClientAddress(@Nullable InetSocketAddress remote, boolean isSecure, TrustedProxies proxies) {
        this.proxies = proxies;
        isProxied = remote != null && proxies.has(remote.getAddress());
        peer =
                new Caller.Connection(
                        remote == null ? "" : NetUtil.toAddressString(remote.getAddress()),
                        isSecure);
    }

    Caller.Connection of(Headers headers) {
        return isProxied ? forwarded(headers) : peer;
    }

    private Caller.Connection forwarded(Headers headers) {
        boolean isSecure =
                elements(headers, FORWARDED_PROTO).stream()
                        .allMatch(scheme -> scheme.strip().equalsIgnoreCase("https"));
        InetAddress client = null;
        for (String hop : elements(headers, FORWARDED_FOR).reversed()) {
            client = addressIn(hop.strip());
            if (client == null || !proxies.has(client)) {
                break;
            }
        }
        return client == null
                ? new Caller.Connection(peer.sourceIp(), isSecure, false)
                : new Caller.Connection(NetUtil.toAddressString(client), isSecure);
    }

    /**
     * Returns the comma-separated elements of all lines of a header. A missing header has one empty
     * element.
     */
    private static List<String> elements(Headers headers, AsciiString name) {
        return List.of(String.join(",", headers.getAll(name)).split(",", -1));
    }

    /** Parses an IP address without a DNS lookup. Returns null for any other text. */
    private static @Nullable InetAddress addressIn(String hop) {
        Matcher withPort = WITH_PORT.matcher(hop);
        return NetUtil.createInetAddressFromIpAddressString(
                withPort.matches() ? withPort.group(1) : hop);
    }
}
