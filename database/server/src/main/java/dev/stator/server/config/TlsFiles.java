package dev.stator.server.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Where the server's certificate and its key are, as PEM.
 *
 * @param certificate the server's own first, then those that vouch for it
 * @param key in PKCS #8
 * @param keyPassword of a key that is encrypted; never printed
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
     * What is in the file now.
     *
     * @throws ConfigException if it cannot be read
     */
    public String certificateText() {
        return TextFile.read(certificate);
    }

    /**
     * What is in the file now.
     *
     * @throws ConfigException if it cannot be read
     */
    public String keyText() {
        return TextFile.read(key);
    }
}
