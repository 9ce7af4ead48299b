package dev.stator.server.endpoint;

import dev.stator.server.config.ClientAccess;
import dev.stator.server.config.Endpoint;
import dev.stator.server.config.FileMonitor;
import dev.stator.server.config.TlsFiles;
import dev.stator.server.config.memory.MemoryBudget;
import dev.stator.server.endpoint.console.ConsoleSite;
import dev.stator.server.endpoint.http.ApiHandler;
import dev.stator.server.endpoint.http.BrowserAccess;
import dev.stator.server.endpoint.http.HttpServer;
import dev.stator.server.endpoint.http.HttpServerConfig;
import dev.stator.server.endpoint.http.RemoteAccess;
import dev.stator.server.roles.runtime.LoopHost;
import dev.stator.server.roles.runtime.SocketLoopHost;
import dev.stator.server.security.audit.AuditLog;
import dev.stator.server.security.signature.CanaryKey;
import dev.stator.server.security.signature.SigV4Verifier;
import dev.stator.server.security.tls.TlsIdentity;
import dev.stator.server.startup.launch.StartException;
import dev.stator.server.startup.launch.StartFailures;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The HTTP listener for clients. It reloads access keys and certificates when their files change.
 */
public final class ClientListener implements AutoCloseable {
    private static final String SERVICE = "dynamodb";
    private static final int EVENT_LOOPS_MAX = 4;

    private final HttpServer http;
    private final ClientAccess access;
    private final AccessKeys keys;
    private final List<FileMonitor> monitors;
    private final Optional<TlsIdentity> tls;

    /**
     * The components that serve the listener's requests.
     *
     * @param regions empty unless this process runs a separate cluster for each region
     * @param clock the time of signatures and sessions
     * @param isEmbedded whether the process is that of {@code stator start}
     */
    public record Backend(
            ApiHandler handler,
            Optional<CanaryKey> canaryKey,
            List<RemoteAccess> remoteRegions,
            List<String> regions,
            AuditLog audit,
            InstantSource clock,
            boolean isEmbedded) {}

    private ClientListener(
            HttpServer http,
            List<FileMonitor> monitors,
            Optional<TlsIdentity> tls,
            ClientAccess access,
            AccessKeys keys) {
        this.access = access;
        this.keys = keys;
        this.tls = tls;
        this.http = http;
        this.monitors = monitors;
    }

    /**
     * @param sharedThreads the threads to run on; if empty, the listener starts its own
     */
    public static ClientListener start(
            Endpoint endpoint,
            ClientAccess access,
            MemoryBudget memory,
            Backend backend,
            Optional<MultiThreadIoEventLoopGroup> sharedThreads)
            throws StartException {
        List<FileMonitor> monitors = new ArrayList<>();
        AccessKeys keys = new AccessKeys(access.identities());
        access.source().map(keys::newMonitor).ifPresent(monitors::add);
        keys.reportRightsTo(backend.audit::recordRights);
        SigV4Verifier clientVerifier = verifier(access, keys, backend.clock);
        SigV4Verifier verifier = backend.canaryKey.map(clientVerifier::with).orElse(clientVerifier);
        Optional<TlsIdentity> tls = access.tls().map(files -> identity(files, monitors));
        int loops = Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, EVENT_LOOPS_MAX);
        List<String> regions =
                backend.regions.isEmpty() ? List.of(access.regionName()) : backend.regions;
        HttpServerConfig config =
                new HttpServerConfig(
                        endpoint.host(),
                        endpoint.port(),
                        loops,
                        regions.getFirst(),
                        HttpServerConfig.Limits.buffering(memory.requestBytes()),
                        HttpServerConfig.Timeouts.DEFAULT,
                        console(access, regions, backend.isEmbedded),
                        new BrowserAccess(access.origins(), access.hostsAt(endpoint)),
                        access.proxies(),
                        backend.remoteRegions,
                        keys::sessions,
                        backend.audit);
        try {
            HttpServer http =
                    HttpServer.start(config, tls, verifier, backend.handler, sharedThreads);
            monitors.forEach(FileMonitor::start);
            backend.audit.start();
            return new ClientListener(http, monitors, tls, access, keys);
        } catch (IOException e) {
            throw StartFailures.ofListening(endpoint, e);
        }
    }

    private static Optional<ConsoleSite> console(
            ClientAccess access, List<String> regions, boolean isEmbedded) {
        return access.console()
                ? Optional.of(new ConsoleSite(regions, !access.credentials().isEmpty(), isEmbedded))
                : Optional.empty();
    }

    /** Returns the verifier of signatures. It accepts every key if none is configured. */
    private static SigV4Verifier verifier(
            ClientAccess access, AccessKeys keys, InstantSource clock) {
        if (access.credentials().isEmpty()) {
            return SigV4Verifier.permissive(clock);
        }
        return SigV4Verifier.strict(
                new SigV4Verifier.StrictConfig(keys, SERVICE, access.region(), clock));
    }

    private static TlsIdentity identity(TlsFiles files, List<FileMonitor> monitors) {
        TlsIdentity identity = new TlsIdentity(files);
        monitors.add(new FileMonitor(files.paths(), identity::reload));
        return identity;
    }

    public ClientAccess access() {
        return access;
    }

    public AccessKeys keys() {
        return keys;
    }

    public InetSocketAddress address() {
        return http.address();
    }

    public AuditLog audit() {
        return http.audit();
    }

    public HttpServer server() {
        return http;
    }

    /** Returns the URL at which this process reaches the listener. */
    public URI ownUrl() {
        InetAddress bound = address().getAddress();
        InetAddress host = bound.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : bound;
        return URI.create(
                (tls.isPresent() ? "https://" : "http://")
                        + new Endpoint(host.getHostAddress(), address().getPort()));
    }

    /** Returns when the certificate expires; empty without TLS. */
    public Optional<Instant> certificateExpiry() {
        return tls.map(TlsIdentity::expiry);
    }

    public int openConnections() {
        return http.openConnections();
    }

    /** Returns the HTTP threads, which can run other loops too. They end with the listener. */
    public List<LoopHost> threads() {
        return http.eventLoops().stream().<LoopHost>map(SocketLoopHost::new).toList();
    }

    /** Stops accepting requests, and lets those in progress finish. */
    public void finish() {
        http.finish();
    }

    @Override
    public void close() {
        monitors.forEach(FileMonitor::close);
        http.close();
        keys.issuerKeys().close();
        audit().close();
    }
}
