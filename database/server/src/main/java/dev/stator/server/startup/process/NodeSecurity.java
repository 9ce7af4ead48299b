package dev.stator.server.startup.process;

import dev.stator.server.config.FileMonitor;
import dev.stator.server.config.NodeConfig;
import dev.stator.server.config.RpcTlsConfig;
import dev.stator.server.config.Setting;
import dev.stator.server.network.rpc.RpcTls;
import dev.stator.server.security.tls.NodeCertificate;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a node's certificate for connections to other nodes, if it has one. It reloads the files
 * when they change, and warns in the log before the certificate expires.
 */
final class NodeSecurity implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeSecurity.class);

    /** The log warns once a day during this many days before the expiry. */
    static final int WARNING_DAYS = 30;

    private static final Duration WARNING_INTERVAL = Duration.ofDays(1);

    private final Optional<RpcTls> tls;
    private final Runnable stop;

    private NodeSecurity(Optional<RpcTls> tls, Runnable stop) {
        this.tls = tls;
        this.stop = stop;
    }

    /** Reads the files. Throws a ConfigException if they are invalid. */
    static NodeSecurity start(NodeConfig config) {
        Optional<RpcTlsConfig> configured = config.settings().get(Setting.RPC_TLS);
        if (configured.isEmpty()) {
            InetAddress address = config.self().rpc().resolve().getAddress();
            if (address != null && !address.isLoopbackAddress()) {
                LOG.warn(
                        "no TLS between nodes: whoever reaches {} can read and change everything;"
                                + " configure rpcTls, or keep that address on a network of its own",
                        config.self().rpc());
            }
            return new NodeSecurity(Optional.empty(), () -> {});
        }
        RpcTlsConfig files = configured.get();
        NodeCertificate certificate =
                new NodeCertificate(files.certificates(), config.name(), files.keyPassword());
        FileMonitor monitor = new FileMonitor(certificate.files(), certificate::reload);
        monitor.start();
        Thread expiryCheck =
                Thread.ofVirtual().name("certificate-end").start(() -> warnOfExpiry(certificate));
        return new NodeSecurity(
                Optional.of(new RpcTls(certificate, files.required())),
                () -> {
                    monitor.close();
                    expiryCheck.interrupt();
                });
    }

    private static void warnOfExpiry(NodeCertificate certificate) {
        try {
            while (!Thread.interrupted()) {
                warning(certificate, Instant.now()).ifPresent(LOG::warn);
                Thread.sleep(WARNING_INTERVAL);
            }
        } catch (InterruptedException closed) {
            LOG.debug("stopped checking the certificate's expiry");
        }
    }

    static Optional<String> warning(NodeCertificate certificate, Instant now) {
        Duration left = Duration.between(now, certificate.expiry());
        return left.toDays() >= WARNING_DAYS
                ? Optional.empty()
                : Optional.of(
                        "%s, or its authority, ends at %s, in %d days: from then on no other node takes connections from"
                                        .formatted(
                                                certificate.files().get(1),
                                                certificate.expiry(),
                                                left.toDays())
                                + " here; 'stator certificates --renew' creates a new one");
    }

    Optional<RpcTls> tls() {
        return tls;
    }

    @Override
    public void close() {
        stop.run();
    }
}
