package dev.stator.server.security.tls;

import dev.stator.server.config.ConfigException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

/**
 * Reads the certificates in a PEM file (RFC 7468, section 5). Text between them, such as OpenSSL
 * writes, is skipped.
 */
public final class CertificateFile {
    private static final Pattern CERTIFICATE =
            Pattern.compile("-----BEGIN CERTIFICATE-----([^-]*)-----END CERTIFICATE-----");

    private CertificateFile() {}

    /** Returns the certificates, and refuses a file without any. */
    public static List<X509Certificate> parse(String pem, Path file) {
        List<X509Certificate> found = new ArrayList<>();
        Matcher blocks = CERTIFICATE.matcher(pem);
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            while (blocks.find()) {
                byte[] encoded = Base64.getMimeDecoder().decode(blocks.group(1));
                found.add(
                        (X509Certificate)
                                factory.generateCertificate(new ByteArrayInputStream(encoded)));
            }
        } catch (CertificateException | IllegalArgumentException malformed) {
            throw new ConfigException(
                    file + ": is not a PEM certificate: " + malformed.getMessage());
        }
        if (found.isEmpty()) {
            throw new ConfigException(file + ": holds no PEM certificate");
        }
        return found;
    }

    /** Returns sockets that trust these authorities, and no others. */
    public static SSLSocketFactory trusting(List<X509Certificate> authorities) {
        try {
            KeyStore all = KeyStore.getInstance(KeyStore.getDefaultType());
            all.load(null, null);
            for (X509Certificate authority : authorities) {
                all.setCertificateEntry(Integer.toString(all.size()), authority);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
            trust.init(all);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context.getSocketFactory();
        } catch (IOException | GeneralSecurityException missing) {
            throw new IllegalStateException("every Java has TLS", missing);
        }
    }
}
