package dev.stator.server.endpoint.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import org.jspecify.annotations.Nullable;

/**
 * The target of a request line (RFC 9112, section 3.2). A client that is configured with a proxy
 * sends a full URL, which a server must accept too.
 *
 * @param pathAndQuery as signatures cover it; at least a slash, or an asterisk
 * @param host the host and port that the client has called; null if it names none
 */
record RequestTarget(String pathAndQuery, @Nullable String host) {
    private static final String[] SCHEMES = {"http://", "https://"};

    static RequestTarget of(HttpRequest request) {
        String uri = request.uri();
        String host = request.headers().get(HttpHeaderNames.HOST);
        for (String scheme : SCHEMES) {
            if (uri.regionMatches(true, 0, scheme, 0, scheme.length())) {
                return absolute(uri, scheme.length(), host);
            }
        }
        return new RequestTarget(uri, host);
    }

    /** Parses a full URL. Its host overrides the Host header (section 3.2.2). */
    private static RequestTarget absolute(String uri, int from, @Nullable String header) {
        int end = from;
        while (end < uri.length() && uri.charAt(end) != '/' && uri.charAt(end) != '?') {
            end++;
        }
        String authority = uri.substring(from, end);
        String host = authority.substring(authority.indexOf('@') + 1);
        String rest = uri.substring(end);
        return new RequestTarget(
                rest.startsWith("/") ? rest : "/" + rest, host.isEmpty() ? header : host);
    }

    boolean isRoot() {
        return pathAndQuery.equals("/") || pathAndQuery.startsWith("/?");
    }
}
