package dev.stator.server.endpoint.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.router.operations.tables.ListTablesRequest;
import dev.stator.server.config.ConfigException;
import dev.stator.server.config.TlsFiles;
import dev.stator.server.security.signature.SigV4Verifier;
import dev.stator.server.security.tls.TlsIdentity;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class TlsTest {
    private static final String REQUEST =
            "POST / HTTP/1.1\r\nHost: localhost\r\nX-Amz-Target: DynamoDB_20120810.ListTables\r\n"
                    + "Content-Type: application/x-amz-json-1.0\r\nAuthorization: AWS4-HMAC-SHA256"
                    + " Credential=a/20300101/us-east-1/dynamodb/aws4_request, SignedHeaders=host, Signature=b\r\n"
                    + "X-Amz-Date: 20300101T000000Z\r\nContent-Length: 33\r\n%s\r\n"
                    + "{\"ExclusiveStartTableName\":\"abc\"}";

    private final Path directory;
    private final TlsFiles first;
    private final TlsFiles second;
    private final TlsFiles used;
    private final TlsIdentity identity;
    private final HttpServer server;

    TlsTest(@TempDir Path directory) throws Exception {
        this.directory = directory;
        first = Certificates.make(directory, "first", "EC");
        Certificates.make(directory, "other", "EC");
        second = Certificates.make(directory, "second", "RSA");
        used = new TlsFiles(directory.resolve("used.crt"), directory.resolve("used.key"));
        use(first.certificate(), first.key());
        identity = new TlsIdentity(used);
        HttpServerConfig config =
                new HttpServerConfig(
                        "127.0.0.1", 0, 1, "us-west-2", Servers.LIMITS, Servers.TIMEOUTS);
        server =
                HttpServer.start(
                        config,
                        Optional.of(identity),
                        SigV4Verifier.permissive(InstantSource.system()),
                        Servers.ECHO);
    }

    @AfterAll
    void stop() {
        server.close();
    }

    private void use(Path certificate, Path key) throws IOException {
        Files.writeString(used.certificate(), Files.readString(certificate));
        Files.writeString(used.key(), Files.readString(key));
    }

    private SSLSocket connect(TlsFiles trusted) throws Exception {
        return connect(trusted, server);
    }

    private static SSLSocket connect(TlsFiles trusted, HttpServer server) throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        try (InputStream in = Files.newInputStream(trusted.certificate())) {
            store.setCertificateEntry(
                    "a", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        TrustManagerFactory trust =
                TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        SSLSocket socket =
                (SSLSocket)
                        context.getSocketFactory()
                                .createSocket("127.0.0.1", server.address().getPort());
        socket.setSoTimeout(60_000);
        return socket;
    }

    private static String readToEnd(SSLSocket socket) throws IOException {
        return new String(socket.getInputStream().readAllBytes(), US_ASCII);
    }

    private static void send(SSLSocket socket, String more) throws IOException {
        socket.getOutputStream().write(REQUEST.formatted(more).getBytes(US_ASCII));
        socket.getOutputStream().flush();
    }

    @Test
    void requestsAreAnsweredAndTheEndIsSaid() throws Exception {
        identity.reload();
        try (SSLSocket socket = connect(first)) {
            send(socket, "");
            send(socket, "Connection: close\r\n");
            // Without the word that it is the end, this would throw.
            assertThat(readToEnd(socket).split("HTTP/1.1 200 OK", -1)).hasSize(3);
        }
    }

    /**
     * A large answer fills the connection's buffer, and Netty reports that only in a later task.
     */
    @Test
    void aCheckOfTheTimeoutsRightAfterALargeAnswerLeavesTheConnectionOpen() throws Exception {
        Duration usual = Duration.ofSeconds(30);
        var checkedOften =
                new HttpServerConfig.Timeouts(
                        usual, usual, usual, usual, Duration.ofMillis(40), usual);
        var config =
                new HttpServerConfig("127.0.0.1", 0, 1, "us-west-2", Servers.LIMITS, checkedOften);
        List<String> names = Collections.nCopies(2_000, "t".repeat(250));
        var answer = new ListTablesRequest.Response(names, Optional.empty());
        ApiHandler large =
                call -> {
                    CompletableFuture.runAsync(() -> call.answer(answer)).join();
                    // The loop stays busy until the check is due, which then runs right after the
                    // answer.
                    long start = System.nanoTime();
                    while (System.nanoTime() - start < 50_000_000) {
                        Thread.onSpinWait();
                    }
                };
        try (HttpServer busy =
                HttpServer.start(
                        config,
                        Optional.of(new TlsIdentity(first)),
                        SigV4Verifier.permissive(InstantSource.system()),
                        large)) {
            for (int i = 0; i < 5; i++) {
                try (SSLSocket socket = connect(first, busy)) {
                    send(socket, "");
                    assertThat(socket.getInputStream().readNBytes(500_000).length)
                            .isEqualTo(500_000);
                }
            }
        }
    }

    @Test
    void aRenewedCertificateIsOfferedToNewConnections() throws Exception {
        try (SSLSocket before = connect(first)) {
            before.startHandshake();
            use(second.certificate(), second.key());
            identity.reload();
            try (SSLSocket after = connect(second)) {
                after.startHandshake();
                X509Certificate offered =
                        (X509Certificate) after.getSession().getPeerCertificates()[0];
                assertThat(offered.getSubjectX500Principal().getName()).isEqualTo("CN=second");
            }
            send(before, "Connection: close\r\n");
            assertThat(readToEnd(before)).contains("200 OK");
        } finally {
            use(first.certificate(), first.key());
            identity.reload();
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "first.crt | second.key | is not a private key of the certificate's kind, EC",
                "other.crt | first.key  | is not the key of the certificate in",
                "first.key | first.key  | holds no PEM certificate",
                "first.crt | first.crt  | holds no PEM private key",
                "first.crt | old.key    | holds a key of the form 'EC PRIVATE KEY'; convert it",
            })
    void filesThatCannotBeUsedLeaveTheOldOnesInUse(String certificate, String key, String why)
            throws Exception {
        Files.writeString(
                directory.resolve("old.key"),
                Files.readString(first.key()).replace("PRIVATE KEY", "EC PRIVATE KEY"));
        try {
            use(directory.resolve(certificate), directory.resolve(key));
            assertThatThrownBy(identity::reload)
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining(why);
            try (SSLSocket socket = connect(first)) {
                socket.startHandshake();
            }
        } finally {
            use(first.certificate(), first.key());
        }
    }

    @Test
    void anEncryptedKeyIsOpenedByItsPassword() throws Exception {
        Path key = resource("encrypted.key"); // Made by OpenSSL.
        assertThat(new TlsIdentity(withPassword(key, Optional.of("secret"))).context().isServer())
                .isTrue();
        assertThatThrownBy(() -> new TlsIdentity(withPassword(key, Optional.of("wrong"))))
                .isInstanceOf(ConfigException.class)
                .hasMessage(key + ": cannot be decrypted with the keyPassword");
        assertThatThrownBy(() -> new TlsIdentity(withPassword(key, Optional.empty())))
                .hasMessage(key + ": is encrypted; set keyPassword");
        TlsFiles old = withPassword(resource("triple-des.key"), Optional.of("secret"));
        assertThatThrownBy(() -> new TlsIdentity(old)).hasMessageContaining("convert it by");
    }

    private static TlsFiles withPassword(Path key, Optional<String> password)
            throws URISyntaxException {
        return new TlsFiles(resource("encrypted.crt"), key, password);
    }

    private static Path resource(String name) throws URISyntaxException {
        return Path.of(Objects.requireNonNull(TlsTest.class.getResource(name)).toURI());
    }

    @Test
    void keysOfAllAlgorithmsOfTheJdkAreTaken() throws Exception {
        TlsFiles files = Certificates.make(directory, "edwards", "Ed25519");
        assertThat(new TlsIdentity(files).context().isServer()).isTrue();
    }

    @Test
    void aClientWithoutTlsIsDisconnected() throws Exception {
        try (Socket plain =
                new Socket(InetAddress.getLoopbackAddress(), server.address().getPort())) {
            plain.setSoTimeout(60_000);
            plain.getOutputStream().write(REQUEST.formatted("").getBytes(US_ASCII));
            String answer = new String(plain.getInputStream().readAllBytes(), US_ASCII);
            assertThat(answer).doesNotContain("HTTP/1.1");
        }
        try (SSLSocket otherClient = connect(second)) {
            assertThatThrownBy(otherClient::startHandshake).isInstanceOf(SSLException.class);
        }
    }
}
