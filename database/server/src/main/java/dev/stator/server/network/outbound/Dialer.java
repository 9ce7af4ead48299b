package dev.stator.server.network.outbound;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import dev.stator.server.config.Endpoint;
import dev.stator.server.network.outbound.ClientConnection.Route;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * Opens connections to one server, with its proxy and TLS. Any thread may call it.
 *
 * <p>It tries all addresses of the name, as in RFC 8305: the next attempt starts when the last one
 * has failed or is slow, and the first that completes its handshake wins. Later connections begin
 * with that address, until a call to it goes wrong. So the connections to a server should share one
 * dialer.
 */
public final class Dialer {
    /** Further addresses of a name are not tried in the same call. */
    private static final int ADDRESSES_MAX = 64;

    private static final long HEAD_START_NANOS = MILLISECONDS.toNanos(250);

    private final URI url;
    private final Route route;
    private final Optional<SSLSocketFactory> trust;
    private final Optional<HttpProxy> proxy;
    private final Resolver resolver;
    private final boolean isEncrypted;
    private volatile @Nullable AddressHint hint;

    interface Resolver {
        InetAddress[] addressesOf(String host) throws UnknownHostException;
    }

    /**
     * An open connection.
     *
     * @param socket is {@code plain}, or TLS over it
     * @param forwarder the proxy that reads the requests; for TLS a proxy opens a tunnel instead
     */
    record Connected(
            Socket plain,
            Socket socket,
            InetSocketAddress address,
            Optional<HttpProxy> forwarder) {}

    private record AddressHint(InetSocketAddress address, boolean isGood) {}

    private record AttemptResult(@Nullable Connected connected, @Nullable IOException failure) {}

    /**
     * @param url only its scheme, host and port are used
     * @param trust replaces Java's certificate authorities on the route EXTERNAL
     * @param proxy replaces Java's proxy
     */
    public Dialer(
            URI url,
            Route route,
            Optional<SSLSocketFactory> trust,
            Optional<dev.stator.interchange.Proxy> proxy) {
        this(url, route, trust, proxy, InetAddress::getAllByName);
    }

    Dialer(
            URI url,
            Route route,
            Optional<SSLSocketFactory> trust,
            Optional<dev.stator.interchange.Proxy> proxy,
            Resolver resolver) {
        this.url = url;
        this.route = route;
        this.trust = trust;
        this.proxy = proxy.map(HttpProxy::new);
        this.resolver = resolver;
        isEncrypted = url.getScheme().equalsIgnoreCase("https");
    }

    /** Returns the host and port. A URI has no host where the name has an underscore. */
    static String authorityOf(URI url) {
        return url.getRawAuthority().replaceAll(".*@|:$", "");
    }

    /** Lets the next connection try this address last. */
    void avoid(InetSocketAddress address) {
        hint = new AddressHint(address, false);
    }

    /** Opens a connection. Only the DNS lookup can outlast the timeout. */
    Connected connect(Duration timeout) throws IOException {
        long endNanos = System.nanoTime() + timeout.toNanos();
        try (Race race = new Race(endNanos)) {
            Connected winner = race.run();
            hint = new AddressHint(winner.address(), true);
            return winner;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while connecting");
        }
    }

    /**
     * Returns the addresses in the order in which to try them. After a failure the list begins with
     * the next address in a fixed order, so that each gets its turn.
     */
    private List<InetSocketAddress> addressesOf(String host, int port) throws UnknownHostException {
        List<InetSocketAddress> all = new ArrayList<>();
        for (InetAddress address : resolver.addressesOf(host)) {
            all.add(new InetSocketAddress(address, port));
        }
        AddressHint known = hint;
        if (known != null && all.contains(known.address())) {
            all.sort(Comparator.comparing(InetSocketAddress::toString));
            Collections.rotate(all, -all.indexOf(known.address()) - (known.isGood() ? 0 : 1));
        }
        return all.subList(0, Math.min(all.size(), ADDRESSES_MAX));
    }

    /** The attempts for one connection. Closing it ends all but the winner. */
    private final class Race implements AutoCloseable {
        private final long endNanos;
        private final Endpoint peer;
        private final Proxy javaProxy =
                route == Route.OWN_NODE || proxy.isPresent()
                        ? Proxy.NO_PROXY
                        : ProxySelector.getDefault().select(url).getFirst();
        private final Optional<HttpProxy> httpProxy = proxy.or(() -> HttpProxy.of(javaProxy));
        private final List<Socket> losers = new ArrayList<>();
        private final BlockingQueue<AttemptResult> outcomes = new LinkedBlockingQueue<>();

        Race(long endNanos) {
            this.endNanos = endNanos;
            String authority = authorityOf(url);
            peer =
                    Endpoint.parse(
                            authority.matches(".*:[0-9]+")
                                    ? authority
                                    : authority + (isEncrypted ? ":443" : ":80"));
        }

        Connected run() throws IOException, InterruptedException {
            List<InetSocketAddress> addresses = addresses();
            long headStartNanos =
                    Math.min(
                            HEAD_START_NANOS,
                            (endNanos - System.nanoTime()) / 2 / addresses.size());
            IOException bestFailure = null;
            int failed = 0;
            while (failed < addresses.size() && endNanos - System.nanoTime() > 0) {
                if (losers.size() < addresses.size()) {
                    start(addresses.get(losers.size()));
                }
                AttemptResult outcome =
                        outcomes.poll(
                                losers.size() < addresses.size()
                                        ? headStartNanos
                                        : endNanos - System.nanoTime(),
                                NANOSECONDS);
                if (outcome == null) {
                    continue;
                }
                Connected winner = outcome.connected();
                if (winner != null) {
                    losers.remove(winner.plain());
                    return winner;
                }
                failed++;
                bestFailure = isFromServer(bestFailure) ? bestFailure : outcome.failure();
            }
            if (bestFailure == null || (failed < addresses.size() && !isFromServer(bestFailure))) {
                throw new SocketTimeoutException("no connection in time");
            }
            throw bestFailure;
        }

        /**
         * Returns the addresses to connect to. An HTTP proxy resolves the server's name itself: it
         * may know a name that this machine does not, and may allow hosts by name.
         */
        private List<InetSocketAddress> addresses() throws UnknownHostException {
            if (httpProxy.isPresent()) {
                return addressesOf(httpProxy.get().host(), httpProxy.get().port());
            }
            return javaProxy.type() == Proxy.Type.SOCKS
                    ? List.of(peer.resolve())
                    : addressesOf(peer.host(), peer.port());
        }

        /**
         * Returns whether a server or proxy has caused the failure. That is more informative than
         * an address that is down.
         */
        private static boolean isFromServer(@Nullable IOException failure) {
            return failure instanceof SSLException
                    || failure instanceof ClientConnection.ProxyException;
        }

        private void start(InetSocketAddress address) {
            Socket plain =
                    new Socket(javaProxy.type() == Proxy.Type.SOCKS ? javaProxy : Proxy.NO_PROXY);
            losers.add(plain);
            Thread.ofVirtual()
                    .name("connect")
                    .start(() -> {
                        try {
                            outcomes.add(new AttemptResult(open(plain, address), null));
                        } catch (IOException e) {
                            outcomes.add(new AttemptResult(null, e));
                        } catch (RuntimeException e) {
                            outcomes.add(new AttemptResult(null, new IOException(e)));
                        }
                    });
        }

        private Connected open(Socket plain, InetSocketAddress address) throws IOException {
            plain.setTcpNoDelay(true);
            plain.connect(address);
            if (!isEncrypted) {
                return new Connected(plain, plain, address, httpProxy);
            }
            if (httpProxy.isPresent()) {
                httpProxy.get().tunnel(plain, peer);
            }
            SSLSocketFactory sockets =
                    route == Route.OWN_NODE
                            ? ValidCertificates.SOCKETS
                            : trust.orElseGet(
                                    () -> (SSLSocketFactory) SSLSocketFactory.getDefault());
            SSLSocket tls = (SSLSocket) sockets.createSocket(plain, peer.host(), peer.port(), true);
            if (route == Route.EXTERNAL) {
                SSLParameters parameters = tls.getSSLParameters();
                parameters.setEndpointIdentificationAlgorithm("HTTPS");
                tls.setSSLParameters(parameters);
            }
            tls.startHandshake();
            return new Connected(plain, tls, address, Optional.empty());
        }

        @Override
        public void close() {
            losers.forEach(Dialer::abort);
        }
    }

    /** Aborts a blocked connect, read or write. */
    static void abort(Socket plain) {
        try {
            plain.close();
        } catch (IOException _) {
            // The thread that uses the socket gets its own exception.
        }
    }
}
