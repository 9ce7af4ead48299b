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
 * What a node proves itself with to the other nodes of its cluster, and knows them by: certificates
 * of the cluster's own authority, each for the name of a node. Both ends of a connection show one
 * (RFC 8446, section 4.3.2).
 *
 * <p>The files may be replaced at any time: connections that are open go on with what they began
 * with. Safe for use by any thread.
 */
public final class NodeCertificate {
    private static final String PROTOCOL = "TLSv1.3";
    private static final int DNS_NAME = 2; // RFC 5280, section 4.2.1.6, as the JDK counts.

    private static final int SERVER_NAME_BYTES = 16;

    /** Who resumes a session is not looked at again; so none lives longer. */
    private static final int SESSION_SECONDS = 1;

    private final CertificateDirectory directory;
    private final String node;
    private final TlsFiles own;
    private volatile TlsContexts loaded;

    /**
     * What was read last.
     *
     * @param expiry of the certificate or its authority, whichever is first
     * @param serverName of the authority that vouches for this node
     * @param knownNames of all authorities that are trusted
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
     * Takes the files as they are now for all connections to come.
     *
     * @throws ConfigException if they cannot be used; then everything stays as it was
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

    /** For one connection from here. */
    public SSLEngine connecting(ByteBufAllocator allocator) {
        TlsContexts current = loaded;
        SSLEngine engine = current.connecting().newEngine(allocator);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setServerNames(List.of(new SNIHostName(current.serverName())));
        engine.setSSLParameters(parameters);
        return engine;
    }

    /**
     * Whether a client that asks for this server (RFC 6066, section 3) knows one of the trusted
     * authorities. That proves no more than that it may be shown this node's certificate.
     */
    public boolean isKnownServerName(String name) {
        byte[] requested = name.getBytes(StandardCharsets.US_ASCII);
        return loaded.knownNames().stream()
                .anyMatch(known ->
                        MessageDigest.isEqual(
                                known.getBytes(StandardCharsets.US_ASCII), requested));
    }

    /** By its key alone, which a renewed authority keeps. */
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

    /** When other nodes will refuse it. */
    public Instant expiry() {
        return loaded.expiry();
    }

    /** The names of nodes in the certificate that the other end of a connection has shown. */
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
        try { // As the other nodes will look at it.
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
                            .endpointIdentificationAlgorithm(null) // Names are those of nodes.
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

    /** Those that have not ended: while another one is introduced the file has both. */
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
            throw new IllegalStateException("the JDK's own trust manager is not to be had", e);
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
        Throwable innermost = refused; // It says most.
        while (innermost.getCause() != null) {
            innermost = innermost.getCause();
        }
        return String.valueOf(innermost.getMessage());
    }
}
