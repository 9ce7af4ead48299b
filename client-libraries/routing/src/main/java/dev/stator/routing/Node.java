package dev.stator.routing;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * An address, and whether requests should go there. The lock of its {@link Cluster} guards it.
 *
 * <p>A node <i>fails</i> if an attempt ends without a response of its cluster, if another node
 * serves a call that it has answered with a server error, or if it answers nothing for a second
 * while it has a request. It then gets no requests until a pause has passed and another node has
 * named it again. One request then tries it, and a response other than a server error makes it
 * usable. The pause doubles with each try, since a node may be unreachable from this client alone.
 */
final class Node {
    static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(1);
    static final long PAUSE_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);
    private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(60);
    private static final int PORT_MAX = 65_535;

    private final URI address;
    private String zone = "";
    private boolean isPublished;
    private long namedAtNanos;
    private boolean isWaitedFor;
    private long waitedSinceNanos;

    /** Zero unless the node has failed. */
    private long pauseNanos;

    private long triedAtNanos;

    Node(URI address) {
        this.address = address;
    }

    /** Returns a URL in the form SCHEME://HOST:PORT, or empty if it has other parts. */
    static Optional<URI> address(String url) {
        try {
            URI uri = new URI(url.toLowerCase(Locale.ROOT));
            if (!uri.toString().matches("https?://[^/?#@]+/?")
                    || uri.getHost() == null
                    || uri.getPort() > PORT_MAX) {
                return Optional.empty();
            }
            int usualPort = uri.getScheme().equals("https") ? 443 : 80;
            return Optional.of(
                    address(
                            uri.getScheme(),
                            uri.getHost(),
                            uri.getPort() < 0 ? usualPort : uri.getPort()));
        } catch (URISyntaxException malformed) {
            return Optional.empty();
        }
    }

    static URI address(String scheme, String host, int port) {
        return URI.create(scheme.toLowerCase(Locale.ROOT) + "://" + host + ":" + port);
    }

    URI address() {
        return address;
    }

    boolean isIn(String wanted) {
        return zone.equals(wanted);
    }

    /** Returns whether a response has named the node within that time. */
    boolean wasNamed(long withinNanos, long nowNanos) {
        return isPublished && nowNanos - namedAtNanos <= withinNanos;
    }

    boolean sharesZoneWith(Node other) {
        return equals(other) || (!zone.isEmpty() && zone.equals(other.zone));
    }

    void onNamed(String itsZone, long nowNanos) {
        zone = itsZone;
        isPublished = true;
        namedAtNanos = nowNanos;
    }

    boolean hasFailed(long nowNanos) {
        if (isWaitedFor && nowNanos - waitedSinceNanos >= SILENCE_NANOS) {
            onFailure(nowNanos);
        }
        return pauseNanos > 0;
    }

    boolean isUsable(long nowNanos) {
        return !hasFailed(nowNanos) || namedAtNanos - triedAtNanos >= pauseNanos;
    }

    /** Returns for how long a failed node has been left alone. */
    long restedNanos(long nowNanos) {
        return nowNanos - triedAtNanos;
    }

    void onAttempt(long nowNanos) {
        if (pauseNanos > 0) {
            // In an outage of all nodes, retries come here before the pause is over.
            if (restedNanos(nowNanos) >= pauseNanos) {
                pauseNanos = Math.min(2 * pauseNanos, PAUSE_NANOS_MAX);
            }
            triedAtNanos = nowNanos;
        } else if (!isWaitedFor) {
            isWaitedFor = true;
            waitedSinceNanos = nowNanos;
        }
    }

    void onResponse(boolean isServerError) {
        isWaitedFor = false;
        pauseNanos = isServerError ? pauseNanos : 0;
    }

    void onFailure(long nowNanos) {
        isWaitedFor = false;
        pauseNanos = Math.max(pauseNanos, PAUSE_NANOS_MIN);
        triedAtNanos = nowNanos;
    }
}
