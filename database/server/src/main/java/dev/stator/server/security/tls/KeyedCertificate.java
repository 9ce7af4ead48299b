package dev.stator.server.security.tls;

import dev.stator.server.config.ConfigException;
import dev.stator.server.config.TlsFiles;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;

/**
 * A certificate with its key.
 *
 * @param chain the certificate first, then its issuers
 */
@SuppressWarnings("ArrayRecordComponent") // The JDK needs an array. It is never compared.
record KeyedCertificate(X509Certificate[] chain, PrivateKey key) {
    private static final byte[] PROBE = "whose key is this?".getBytes(StandardCharsets.US_ASCII);

    /**
     * Reads both files.
     *
     * @throws ConfigException if they cannot be used, or the key does not match the certificate
     */
    static KeyedCertificate read(TlsFiles files) {
        X509Certificate[] chain =
                CertificateFile.parse(files.certificateText(), files.certificate())
                        .toArray(X509Certificate[]::new);
        PublicKey publicKey = chain[0].getPublicKey();
        PrivateKey key =
                PrivateKeyFile.parse(
                        files.keyText(),
                        files.key(),
                        files.keyPassword(),
                        publicKey.getAlgorithm());
        if (!isKeyPair(key, publicKey)) {
            throw new ConfigException(
                    files.key() + ": is not the key of the certificate in " + files.certificate());
        }
        return new KeyedCertificate(chain, key);
    }

    X509Certificate certificate() {
        return chain[0];
    }

    private static boolean isKeyPair(PrivateKey privateKey, PublicKey publicKey) {
        String algorithm =
                switch (publicKey.getAlgorithm()) {
                    case "RSA" -> "SHA256withRSA";
                    case "EC" -> "SHA256withECDSA";
                    default -> publicKey.getAlgorithm();
                };
        try {
            Signature signer = Signature.getInstance(algorithm);
            signer.initSign(privateKey);
            signer.update(PROBE);
            byte[] signature = signer.sign();
            signer.initVerify(publicKey);
            signer.update(PROBE);
            return signer.verify(signature);
        } catch (GeneralSecurityException mismatch) {
            return false;
        }
    }
}
