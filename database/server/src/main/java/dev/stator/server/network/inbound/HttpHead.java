package dev.stator.server.network.inbound;

import io.netty.handler.codec.http.HttpMethod;
import java.util.List;

/** The request line and the headers of one request. Any thread may read it. */
public final class HttpHead {
    private final HttpMethod method;
    private final String uri;
    private final boolean isHttp10;
    private final Headers headers;
    private final boolean isChunked;
    private final long contentLength;

    /**
     * @throws MalformedRequestException unless the headers say in exactly one way where the body
     *     ends (RFC 9112, section 6.3). A proxy might understand anything else differently
     */
    HttpHead(HttpMethod method, String uri, boolean isHttp10, Headers headers)
            throws MalformedRequestException {
        this.method = method;
        this.uri = uri;
        this.isHttp10 = isHttp10;
        this.headers = headers;
        List<String> codings = headers.getAll("transfer-encoding");
        List<String> lengths = headers.getAll("content-length");
        isChunked = !codings.isEmpty();
        if (codings.size() + lengths.size() > 1) {
            throw new MalformedRequestException("several headers give the body's length");
        }
        if (isChunked && (isHttp10 || !codings.getFirst().equalsIgnoreCase("chunked"))) {
            throw new MalformedRequestException("an unknown Transfer-Encoding");
        }
        contentLength = lengths.isEmpty() ? 0 : length(lengths.getFirst());
    }

    private HttpHead() {
        method = HttpMethod.GET;
        uri = "/bad-request";
        isHttp10 = true;
        headers = Headers.NONE;
        isChunked = false;
        contentLength = 0;
    }

    /** Returns a head that stands for input which is no request, so that it can be answered. */
    public static HttpHead ofMalformedRequest() {
        return new HttpHead();
    }

    private static long length(String text) throws MalformedRequestException {
        try {
            if (!text.isEmpty() && Character.isDigit(text.charAt(0))) {
                return Long.parseLong(text);
            }
        } catch (NumberFormatException notANumber) {
            // Refused below.
        }
        throw new MalformedRequestException("Content-Length is not a number");
    }

    public HttpMethod method() {
        return method;
    }

    /** Returns the target of the request line. */
    public String uri() {
        return uri;
    }

    public boolean isHttp10() {
        return isHttp10;
    }

    public Headers headers() {
        return headers;
    }

    boolean isChunked() {
        return isChunked;
    }

    /** Returns the announced length of the body; zero for one that comes in chunks. */
    public long contentLength() {
        return contentLength;
    }

    /** Returns whether the client wants to use the connection again. */
    public boolean isKeepAlive() {
        if (!headers.contains("connection")) {
            return !isHttp10;
        }
        return !hasOption("close") && (!isHttp10 || hasOption("keep-alive"));
    }

    private boolean hasOption(String wanted) {
        for (String value : headers.getAll("connection")) {
            for (String option : value.split(",", -1)) {
                if (option.strip().equalsIgnoreCase(wanted)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns whether the client waits for 100 Continue before it sends the body. */
    public boolean expectsContinue() {
        return !isHttp10 && "100-continue".equalsIgnoreCase(headers.get("expect"));
    }
}
