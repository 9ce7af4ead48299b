package dev.stator.server.config;

import java.nio.file.Path;
import java.util.Optional;

/**
 * The certificates of a cluster's nodes, as {@code stator certificates} creates them. A node needs
 * the certificate of the authority and its own two files.
 */
public record CertificateDirectory(Path path) {
    /**
     * The base name of the authority's files. No node may have this name, because the files would
     * collide.
     */
    public static final String AUTHORITY = "authority";

    /**
     * Returns the file of the authority's certificate. It holds several while the authority is
     * rotated.
     */
    public Path authority() {
        return path.resolve(AUTHORITY + ".crt");
    }

    /**
     * Reads the authority's certificate file.
     *
     * @throws ConfigException if it cannot be read
     */
    public String authorityText() {
        return TextFile.read(authority());
    }

    /** Returns the file of the key that signs certificates. Nodes do not need it. */
    public Path authorityKey() {
        return path.resolve(AUTHORITY + ".key");
    }

    /** Returns the certificate and key files of the named node. */
    public TlsFiles of(String node, Optional<String> keyPassword) {
        return new TlsFiles(path.resolve(node + ".crt"), path.resolve(node + ".key"), keyPassword);
    }
}
