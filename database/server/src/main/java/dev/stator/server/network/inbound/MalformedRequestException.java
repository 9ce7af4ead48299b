package dev.stator.server.network.inbound;

/** The input is not HTTP/1.1, or exceeds a limit. Where the next request begins is unknown. */
public final class MalformedRequestException extends Exception {
    private static final long serialVersionUID = 1L;

    MalformedRequestException(String reason) {
        super(reason, null, false, false);
    }
}
