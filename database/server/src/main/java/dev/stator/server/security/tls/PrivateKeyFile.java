package dev.stator.server.security.tls;

import dev.stator.server.config.ConfigException;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * Reads a private key from a PEM file (RFC 7468, sections 10 and 11). Netty's reader accepts only
 * RSA, DSA and EC keys. This one accepts every algorithm of the JDK, such as Ed25519.
 */
final class PrivateKeyFile {
    private static final Pattern PKCS8 =
            Pattern.compile(
                    "-----BEGIN (ENCRYPTED )?PRIVATE KEY-----([^-]*)-----END (ENCRYPTED )?PRIVATE KEY-----");
    private static final Pattern ANY = Pattern.compile("-----BEGIN ([A-Z0-9 ]*PRIVATE KEY)-----");

    private PrivateKeyFile() {}

    /**
     * Reads the key.
     *
     * @param password of a key that is encrypted
     * @param algorithm of the certificate's public key
     */
    static PrivateKey parse(String pem, Path file, Optional<String> password, String algorithm) {
        Matcher found = PKCS8.matcher(pem);
        if (!found.find()) {
            Matcher other = ANY.matcher(pem);
            throw new ConfigException(
                    file
                            + (other.find()
                                    ? ": holds a key of the form '"
                                            + other.group(1)
                                            + "'; convert it by 'openssl pkcs8 -topk8'"
                                    : ": holds no PEM private key"));
        }
        boolean encrypted = found.group(1) != null;
        if (encrypted && password.isEmpty()) {
            throw new ConfigException(file + ": is encrypted; set keyPassword");
        }
        try {
            byte[] encoded = Base64.getMimeDecoder().decode(found.group(2));
            return KeyFactory.getInstance(algorithm)
                    .generatePrivate(
                            encrypted
                                    ? decrypted(encoded, file, password.orElseThrow())
                                    : new PKCS8EncodedKeySpec(encoded));
        } catch (GeneralSecurityException | IllegalArgumentException unusable) {
            throw new ConfigException(
                    file + ": is not a private key of the certificate's kind, " + algorithm);
        }
    }

    private static PKCS8EncodedKeySpec decrypted(byte[] encoded, Path file, String password) {
        PBEKeySpec secret = new PBEKeySpec(password.toCharArray());
        try {
            EncryptedPrivateKeyInfo info = new EncryptedPrivateKeyInfo(encoded);
            // PBES2 is a container for several algorithms, which its parameters name.
            String scheme =
                    info.getAlgName().equals("PBES2")
                            ? String.valueOf(info.getAlgParameters())
                            : info.getAlgName();
            Cipher cipher = Cipher.getInstance(scheme);
            cipher.init(
                    Cipher.DECRYPT_MODE,
                    SecretKeyFactory.getInstance(scheme).generateSecret(secret),
                    info.getAlgParameters());
            return info.getKeySpec(cipher);
        } catch (InvalidKeySpecException wrong) {
            throw new ConfigException(file + ": cannot be decrypted with the keyPassword");
        } catch (GeneralSecurityException | IOException unknown) {
            throw new ConfigException(
                    file
                            + ": is encrypted in a way that Java does not know; convert it by"
                            + " 'openssl pkcs8 -topk8 -v2 aes-256-cbc'");
        } finally {
            secret.clearPassword();
        }
    }
}
