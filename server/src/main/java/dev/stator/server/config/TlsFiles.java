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
    public TlsFiles(Path certificate, Path key) {
        this(certificate, key, Optional.empty());
    }

    static TlsFiles read(ConfigSection section) {
        return new TlsFiles(
                section.requiredParsed("certificate", section::path),
                section.requiredParsed("key", section::path),
                section.text("keyPassword"));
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
