package dev.stator.server.config;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * How connections between nodes are secured.
 *
 * @param keyPassword the password of an encrypted key; never printed
 * @param required false while a running cluster migrates to TLS. The node then also accepts plain
 *     connections, and opens them to nodes without TLS
 */
public record RpcTlsConfig(
        CertificateDirectory certificates, Optional<String> keyPassword, boolean required) {
    private static final NestedKey<Path> CERTIFICATES =
            NestedKey.path(
                    "certificates",
                    "A directory with authority.crt, NAME.crt and NAME.key, as 'stator certificates' creates them. Renewed files take effect within a second. A certificate from your own authority needs the node's name as a DNS name, and must allow server and client authentication.");
    private static final NestedKey<Boolean> REQUIRED =
            NestedKey.bool(
                    "required",
                    true,
                    "With false, connections without TLS work too. Use that while you turn on TLS in a running cluster.");
    static final List<NestedKey<?>> KEYS = List.of(CERTIFICATES, TlsFiles.KEY_PASSWORD, REQUIRED);

    static RpcTlsConfig read(ConfigSection section) {
        return new RpcTlsConfig(
                new CertificateDirectory(CERTIFICATES.in(section)),
                TlsFiles.KEY_PASSWORD.in(section),
                REQUIRED.in(section));
    }

    @Override
    public String toString() {
        return "RpcTlsConfig[" + certificates.path() + ", required=" + required + "]";
    }
}
