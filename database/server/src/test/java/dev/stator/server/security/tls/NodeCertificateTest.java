package dev.stator.server.security.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.server.config.CertificateDirectory;
import dev.stator.server.config.ConfigException;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** With certificates of two authorities that OpenSSL made, see the resources. */
class NodeCertificateTest {
    private final Path directory;
    private final CertificateDirectory certificates;

    NodeCertificateTest(@TempDir Path directory) throws IOException, URISyntaxException {
        this.directory = directory;
        this.certificates = new CertificateDirectory(directory);
        for (String file : new String[] {"authority.crt", "one.crt", "one.key"}) {
            copy("cluster/" + file, file);
        }
    }

    private void copy(String resource, String file) throws IOException, URISyntaxException {
        Path from =
                Path.of(
                        Objects.requireNonNull(NodeCertificateTest.class.getResource(resource))
                                .toURI());
        Files.writeString(directory.resolve(file), Files.readString(from));
    }

    private NodeCertificate read() {
        return new NodeCertificate(certificates, "one", Optional.empty());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "strangers/authority.crt | authority.crt | one.crt: is refused by the authority in",
                "cluster/one.crt         | authority.crt | authority.crt: CN=one is no authority",
                "cluster/one.key         | authority.crt | authority.crt: holds no PEM certificate",
                "cluster/two.key         | one.key       | one.key: is not the key of the certificate in",
                "cluster/two.crt         | one.crt       | one.key: is not the key of the certificate in",
                "../../endpoint/http/encrypted.key   | one.key       | one.key: is encrypted; set keyPassword",
            })
    void aWrongFileIsNamedWithTheCause(String resource, String file, String why) throws Exception {
        copy(resource, file);
        assertThatThrownBy(this::read)
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith(directory.toString())
                .hasMessageContaining(why);
    }

    @Test
    void aCertificateThatHasEndedOrIsForAnotherNodeIsRefused() throws Exception {
        copy("cluster/late.crt", "one.crt");
        copy("cluster/late.key", "one.key");
        assertThatThrownBy(this::read)
                .hasMessage(directory.resolve("one.crt") + ": has expired at 2021-01-01T00:00:00Z");
        copy("cluster/two.crt", "one.crt");
        copy("cluster/two.key", "one.key");
        assertThatThrownBy(this::read)
                .hasMessageContaining("one.crt: is for [two], not for node 'one'");
        Files.delete(directory.resolve("one.crt"));
        assertThatThrownBy(this::read).hasMessage(directory.resolve("one.crt") + ": no such file");
    }

    @Test
    void whatEditorsAndOtherProgramsAddToFilesDoesNotMatter() throws Exception {
        for (String file : new String[] {"authority.crt", "one.crt", "one.key"}) {
            Path path = directory.resolve(file);
            String text = Files.readString(path).replace("\n", "\r\n");
            Files.writeString(path, "\ufeffIssuer: CN = somebody - else\r\n" + text + "\r\n\r\n");
        }
        assertThat(read().expiry()).isAfter(Instant.parse("2100-01-01T00:00:00Z"));
    }

    @Test
    void anotherAuthorityIsIntroducedBesideTheOldOne() throws Exception {
        NodeCertificate certificate = read();
        String old = Files.readString(certificates.authority());
        copy("strangers/authority.crt", "authority.crt");
        String both = old + Files.readString(certificates.authority());
        assertThatThrownBy(certificate::reload).isInstanceOf(ConfigException.class);

        Files.writeString(certificates.authority(), both);
        certificate.reload();
        copy("strangers/one.crt", "one.crt");
        copy("strangers/one.key", "one.key");
        certificate.reload();
    }
}
