package dev.stator.server.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The PEM files of the server's certificate and key.
 *
 * @param certificate the server's certificate, followed by its chain
 * @param key the private key, in PKCS #8
 * @param keyPassword the password of an encrypted key; never printed
 */
public record TlsFiles(Path certificate, Path key, Optional<String> keyPassword) {
    private static final NestedKey<Path> CERTIFICATE =
            NestedKey.path(
                    "certificate",
                    "A PEM file with the server's certificate, followed by its chain.");
    private static final NestedKey<Path> KEY =
            NestedKey.path("key", "A PEM file with the private key, in PKCS #8.");
    static final NestedKey<Optional<String>> KEY_PASSWORD =
            NestedKey.text(
                            "keyPassword",
                            text -> text,
                            "The password of a private key that is encrypted.")
                    .optional();
    static final List<NestedKey<?>> KEYS = List.of(CERTIFICATE, KEY, KEY_PASSWORD);

    public TlsFiles(Path certificate, Path key) {
        this(certificate, key, Optional.empty());
    }

    static TlsFiles read(ConfigSection section) {
        return new TlsFiles(CERTIFICATE.in(section), KEY.in(section), KEY_PASSWORD.in(section));
    }

    @Override
    public String toString() {
        return "TlsFiles[" + certificate + ", " + key + "]";
    }

    public List<Path> paths() {
        return List.of(certificate, key);
    }

    /**
     * Reads the certificate file.
     *
     * @throws ConfigException if it cannot be read
     */
    public String certificateText() {
        return TextFile.read(certificate);
    }

    /**
     * Reads the key file.
     *
     * @throws ConfigException if it cannot be read
     */
    public String keyText() {
        return TextFile.read(key);
    }
}
