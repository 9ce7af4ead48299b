package dev.stator.server.tls;

import dev.stator.server.config.ConfigException;
import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Certificates in a PEM file (RFC 7468, section 5). What stands between them is passed over, as the
 * text that OpenSSL writes before each.
 */
public final class CertificateFile {
    private static final Pattern CERTIFICATE =
            Pattern.compile("-----BEGIN CERTIFICATE-----([^-]*)-----END CERTIFICATE-----");

    private CertificateFile() {}

    /** One certificate at least. */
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
}
