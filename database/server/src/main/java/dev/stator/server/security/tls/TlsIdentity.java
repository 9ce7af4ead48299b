package dev.stator.server.security.tls;

import dev.stator.server.config.ConfigException;
import dev.stator.server.config.TlsFiles;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.security.cert.CertificateException;
import java.time.Instant;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificate and key of the client port. Both may be replaced at any time. Open connections
 * keep those with which they began. Any thread may call it.
 */
public final class TlsIdentity {
    private static final Logger LOG = LoggerFactory.getLogger(TlsIdentity.class);
    private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

    private final TlsFiles files;
    private volatile SslContext context;
    private volatile Instant expiry;

    /**
     * Reads the files.
     *
     * @throws ConfigException if they cannot be used
     */
    public TlsIdentity(TlsFiles files) {
        this.files = files;
        KeyedCertificate own = KeyedCertificate.read(files);
        this.context = load(files, own);
        this.expiry = own.certificate().getNotAfter().toInstant();
    }

    /**
     * Reloads the files for future connections.
     *
     * @throws ConfigException if they cannot be used; nothing changes then
     */
    public void reload() {
        KeyedCertificate own = KeyedCertificate.read(files);
        context = load(files, own);
        expiry = own.certificate().getNotAfter().toInstant();
    }

    /** Returns when the certificate that is offered expires. */
    public Instant expiry() {
        return expiry;
    }

    /** Returns the TLS context for the next connection. */
    public SslContext context() {
        return context;
    }

    private static SslContext load(TlsFiles files, KeyedCertificate own) {
        try {
            own.certificate().checkValidity();
        } catch (CertificateException invalid) {
            LOG.warn("{}: clients will refuse it: {}", files.certificate(), invalid.toString());
        }
        try {
            return SslContextBuilder.forServer(own.key(), own.chain())
                    .sslProvider(SslProvider.JDK)
                    .protocols(PROTOCOLS)
                    .build();
        } catch (SSLException unusable) {
            throw new ConfigException(
                    files.certificate() + ": cannot be used: " + unusable.getMessage());
        }
    }
}
