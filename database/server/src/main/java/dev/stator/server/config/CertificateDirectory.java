package dev.stator.server.config;

import java.nio.file.Path;
import java.util.Optional;

/**
 * The certificates of a cluster's nodes, as {@code stator certificates} makes them. A node needs
 * the certificate of the authority and its own two files.
 */
public record CertificateDirectory(Path path) {
    /** No node can be called so here: its files would be those of the authority. */
    public static final String AUTHORITY = "authority";

    /** The certificate that the others are signed by; more than one while another is introduced. */
    public Path authority() {
        return path.resolve(AUTHORITY + ".crt");
    }

    /**
     * What is in that file now.
     *
     * @throws ConfigException if it cannot be read
     */
    public String authorityText() {
        return TextFile.read(authority());
    }

    /** Signs certificates; nodes do not need it. */
    public Path authorityKey() {
        return path.resolve(AUTHORITY + ".key");
    }

    /** Certificate and key of the node with this name. */
    public TlsFiles of(String node, Optional<String> keyPassword) {
        return new TlsFiles(path.resolve(node + ".crt"), path.resolve(node + ".key"), keyPassword);
    }
}
