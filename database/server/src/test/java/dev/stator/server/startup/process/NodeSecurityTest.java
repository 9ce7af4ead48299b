package dev.stator.server.startup.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.stator.server.config.CertificateDirectory;
import dev.stator.server.config.ConfigException;
import dev.stator.server.config.ConfigFile;
import dev.stator.server.config.NodeConfig;
import dev.stator.server.config.Setting;
import dev.stator.server.config.Settings;
import dev.stator.server.security.tls.NodeCertificate;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class NodeSecurityTest {
    private static NodeConfig config(String rpcHost, String line) {
        String text =
                """
                nodes:
                  - {name: one, zone: a, rpc: "%s:7400", http: "127.0.0.1:8000", dataDir: one}
                  - {name: two, zone: b, rpc: "127.0.0.2:7400", http: "127.0.0.2:8000", dataDir: two}
                  - {name: three, zone: c, rpc: "127.0.0.3:7400", http: "127.0.0.3:8000", dataDir: three}
                %s
                """
                        .formatted(rpcHost, line);
        return ConfigFile.parse(text, Path.of("/etc/cluster.yaml"))
                .node(Settings.NONE.with(Setting.NAME, "one"));
    }

    private static Path certificates() throws Exception {
        return Path.of(
                Objects.requireNonNull(NodeCertificate.class.getResource("cluster")).toURI());
    }

    @Test
    void theLogWarnsOfPlainConnectionsThatOthersCanReach() {
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        Logger logger = (Logger) LoggerFactory.getLogger(NodeSecurity.class);
        logger.addAppender(log);
        try {
            assertThat(NodeSecurity.start(config("127.0.0.1", "")).tls()).isEmpty();
            assertThat(log.list).isEmpty();
            assertThat(NodeSecurity.start(config("0.0.0.0", "")).tls()).isEmpty();
            assertThat(log.list)
                    .singleElement()
                    .asString()
                    .contains("no TLS between nodes: whoever reaches 0.0.0.0:7400 can");
        } finally {
            logger.detachAppender(log);
        }
    }

    @Test
    void theConfigurationNamesTheFiles() throws Exception {
        String files = "rpcTls: {certificates: '" + certificates() + "'}";
        try (NodeSecurity security = NodeSecurity.start(config("0.0.0.0", files))) {
            assertThat(security.tls()).isPresent();
        }
        assertThatThrownBy(
                        () -> NodeSecurity.start(config("0.0.0.0", "rpcTls: {certificates: no}")))
                .isInstanceOf(ConfigException.class)
                .hasMessage("/etc/no/authority.crt: no such file");
    }

    @Test
    void theEndOfTheCertificateIsReportedInTime() throws Exception {
        NodeCertificate certificate =
                new NodeCertificate(
                        new CertificateDirectory(certificates()), "one", Optional.empty());
        assertThat(
                        NodeSecurity.warning(
                                certificate, certificate.expiry().minus(Duration.ofDays(30))))
                .isEmpty();
        assertThat(
                        NodeSecurity.warning(
                                certificate, certificate.expiry().minus(Duration.ofDays(29))))
                .hasValueSatisfying(line -> assertThat(line).contains("one.crt", "in 29 days"));
    }
}
