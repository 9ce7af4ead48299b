package dev.stator.server.security.tls;

import dev.stator.server.config.CertificateDirectory;
import dev.stator.server.config.ConfigException;
import dev.stator.server.config.TlsFiles;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * A node's certificate and trusted authorities, for mutual TLS between nodes (RFC 8446, section
 * 4.3.2). The cluster's own authority issues each certificate for the name of a node.
 *
 * <p>A connecting node sends a hash of its authority's public key as the server name. So the
 * accepting node can withhold its certificate from clients that know no trusted authority.
 *
 * <p>The files may be replaced at any time. Open connections keep the certificates with which they
 * began. Any thread may call it.
 */
public final class NodeCertificate {
    private static final String PROTOCOL = "TLSv1.3";
    private static final int DNS_NAME = 2; // The type dNSName of RFC 5280, section 4.2.1.6.

    private static final int SERVER_NAME_BYTES = 16;

    /** Sessions are short, because certificates are not checked again when one is resumed. */
    private static final int SESSION_SECONDS = 1;

    private final CertificateDirectory directory;
    private final String node;
    private final TlsFiles own;
    private volatile TlsContexts loaded;

    /**
     * The result of the last load.
     *
     * @param expiry when the certificate or its authority expires, whichever is first
     * @param serverName the server name of the authority that issued this node's certificate
     * @param knownNames the server names of all trusted authorities
     */
    private record TlsContexts(
            SslContext accepting,
            SslContext connecting,
            Instant expiry,
            String serverName,
            List<String> knownNames) {}

    /**
     * Reads the files.
     *
     * @throws ConfigException if they cannot be used
     */
    public NodeCertificate(
            CertificateDirectory directory, String node, Optional<String> keyPassword) {
        this.directory = directory;
        this.node = node;
        this.own = directory.of(node, keyPassword);
        this.loaded = load();
    }

    /**
     * Reloads the files for future connections.
     *
     * @throws ConfigException if they cannot be used; nothing changes then
     */
    public void reload() {
        loaded = load();
    }

    /** The files that are read. */
    public List<Path> files() {
        return List.of(directory.authority(), own.certificate(), own.key());
    }

    public SslContext accepting() {
        return loaded.accepting();
    }

    /** Returns the engine for one outbound connection. */
    public SSLEngine connecting(ByteBufAllocator allocator) {
        TlsContexts current = loaded;
        SSLEngine engine = current.connecting().newEngine(allocator);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setServerNames(List.of(new SNIHostName(current.serverName())));
        engine.setSSLParameters(parameters);
        return engine;
    }

    /**
     * Returns whether a client's server name (RFC 6066, section 3) is that of a trusted authority.
     * This authenticates nothing: it only allows showing this node's certificate.
     */
    public boolean isKnownServerName(String name) {
        byte[] requested = name.getBytes(StandardCharsets.US_ASCII);
        return loaded.knownNames().stream()
                .anyMatch(known ->
                        MessageDigest.isEqual(
                                known.getBytes(StandardCharsets.US_ASCII), requested));
    }

    /** Derives a server name from the authority's public key, which a renewed authority keeps. */
    private static String serverName(X509Certificate authority) {
        try {
            byte[] digest =
                    MessageDigest.getInstance("SHA-256")
                            .digest(authority.getPublicKey().getEncoded());
            return HexFormat.of().formatHex(digest, 0, SERVER_NAME_BYTES) + ".invalid";
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    private static boolean isIssuerOf(X509Certificate authority, KeyedCertificate own) {
        try {
            trust(List.of(authority)).checkServerTrusted(own.chain(), "UNKNOWN");
            return true;
        } catch (CertificateException refused) {
            return false;
        }
    }

    /**
     * Returns when the certificate or its authority expires. Other nodes refuse it from then on.
     */
    public Instant expiry() {
        return loaded.expiry();
    }

    /** Returns the node names in the peer's certificate. */
    public static List<String> namesOfPeer(SSLSession session) {
        try {
            return names((X509Certificate) session.getPeerCertificates()[0]);
        } catch (SSLPeerUnverifiedException none) {
            return List.of();
        }
    }

    private static List<String> names(X509Certificate certificate) {
        List<String> names = new ArrayList<>();
        try {
            Collection<List<?>> all = certificate.getSubjectAlternativeNames();
            if (all != null) {
                for (List<?> name : all) {
                    if (name.get(0) instanceof Integer kind
                            && kind == DNS_NAME
                            && name.get(1) instanceof String text) {
                        names.add(text);
                    }
                }
            }
        } catch (CertificateParsingException unreadable) {
            return List.of();
        }
        return names;
    }

    private TlsContexts load() {
        List<X509Certificate> authorities = authorities();
        KeyedCertificate keyed = KeyedCertificate.read(own);
        X509Certificate certificate = keyed.certificate();
        checkValidity(certificate, own.certificate());
        if (!names(certificate).contains(node)) {
            throw new ConfigException(
                    "%s: is for %s, not for node '%s' (subject alternative name, DNS)"
                            .formatted(own.certificate(), names(certificate), node));
        }
        X509TrustManager trust = trust(authorities);
        try { // These are the checks that the other nodes will make.
            trust.checkClientTrusted(keyed.chain(), certificate.getPublicKey().getAlgorithm());
            trust.checkServerTrusted(keyed.chain(), "UNKNOWN");
        } catch (CertificateException refused) {
            throw new ConfigException(
                    "%s: is refused by the authority in %s: %s"
                            .formatted(own.certificate(), directory.authority(), reason(refused)));
        }
        try {
            return new TlsContexts(
                    SslContextBuilder.forServer(keyed.key(), keyed.chain())
                            .sslProvider(SslProvider.JDK)
                            .protocols(PROTOCOL)
                            .trustManager(trust)
                            .clientAuth(ClientAuth.REQUIRE)
                            .sessionTimeout(SESSION_SECONDS)
                            .build(),
                    SslContextBuilder.forClient()
                            .sslProvider(SslProvider.JDK)
                            .protocols(PROTOCOL)
                            .trustManager(trust)
                            .keyManager(keyed.key(), keyed.chain())
                            // Certificates name nodes, not hosts.
                            .endpointIdentificationAlgorithm(null)
                            .sessionTimeout(SESSION_SECONDS)
                            .build(),
                    expiry(keyed, authorities),
                    serverName(
                            authorities.stream()
                                    .filter(each -> isIssuerOf(each, keyed))
                                    .findFirst()
                                    .orElseThrow()),
                    authorities.stream().map(NodeCertificate::serverName).toList());
        } catch (SSLException unusable) {
            throw new ConfigException(
                    own.certificate() + ": cannot be used: " + unusable.getMessage());
        }
    }

    /**
     * Returns the authorities that have not expired. During a rotation, the file has the old and
     * the new one.
     */
    private List<X509Certificate> authorities() {
        Path file = directory.authority();
        List<X509Certificate> all = CertificateFile.parse(directory.authorityText(), file);
        List<X509Certificate> valid = new ArrayList<>();
        for (X509Certificate each : all) {
            if (each.getBasicConstraints() < 0) {
                throw new ConfigException(
                        "%s: %s is no authority".formatted(file, each.getSubjectX500Principal()));
            }
            if (each.getNotAfter().toInstant().isAfter(Instant.now())) {
                valid.add(each);
            }
        }
        if (valid.isEmpty()) {
            checkValidity(all.getFirst(), file);
        }
        return valid;
    }

    private static void checkValidity(X509Certificate certificate, Path file) {
        Instant now = Instant.now();
        Instant begin = certificate.getNotBefore().toInstant();
        Instant expiry = certificate.getNotAfter().toInstant();
        if (expiry.isBefore(now)) {
            throw new ConfigException(file + ": has expired at " + expiry);
        }
        if (begin.isAfter(now)) {
            throw new ConfigException(file + ": is valid only from " + begin);
        }
    }

    private static X509TrustManager trust(List<X509Certificate> authorities) {
        try {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            for (X509Certificate authority : authorities) {
                store.setCertificateEntry(Integer.toString(store.size()), authority);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(store);
            return (X509TrustManager) factory.getTrustManagers()[0];
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("the JDK's own trust manager is unavailable", e);
        }
    }

    private static Instant expiry(KeyedCertificate own, List<X509Certificate> authorities) {
        X509Certificate[] chain = own.chain();
        Instant expiry = chain[0].getNotAfter().toInstant();
        Instant authorityExpiry =
                authorities.stream()
                        .filter(authority ->
                                authority
                                        .getSubjectX500Principal()
                                        .equals(chain[chain.length - 1].getIssuerX500Principal()))
                        .map(authority -> authority.getNotAfter().toInstant())
                        .max(Instant::compareTo)
                        .orElse(expiry);
        return expiry.isBefore(authorityExpiry) ? expiry : authorityExpiry;
    }

    private static String reason(CertificateException refused) {
        Throwable innermost = refused; // It has the most specific message.
        while (innermost.getCause() != null) {
            innermost = innermost.getCause();
        }
        return String.valueOf(innermost.getMessage());
    }
}
