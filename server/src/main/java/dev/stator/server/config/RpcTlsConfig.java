package dev.stator.server.config;

import java.util.Optional;

/**
 * How connections between nodes are secured.
 *
 * @param keyPassword of a key that is encrypted; never printed
 * @param required false while the nodes of a running cluster change to TLS: then connections
 *     without it are taken too, and made to nodes that do not know it yet
 */
public record RpcTlsConfig(
        CertificateDirectory certificates, Optional<String> keyPassword, boolean required) {
    static RpcTlsConfig read(ConfigSection section) {
        return new RpcTlsConfig(
                new CertificateDirectory(section.requiredParsed("certificates", section::path)),
                section.text("keyPassword"),
                section.bool("required").orElse(true));
    }

    @Override
    public String toString() {
        return "RpcTlsConfig[" + certificates.path() + ", required=" + required + "]";
    }
}
