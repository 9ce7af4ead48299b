package dev.stator.conformance.crash;

import static org.awaitility.Awaitility.await;

import dev.stator.conformance.clients.Installed;
import dev.stator.server.archive.S3ObjectStore;
import dev.stator.server.buckets.S3Buckets;
import dev.stator.server.config.ArchiveLocation;
import dev.stator.storage.archive.objects.ObjectStore;
import dev.stator.storage.transfer.Bucket;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;

/** A MinIO server with one bucket, on a loopback address. */
final class Minio implements AutoCloseable {
    static final String BUCKET = "archive";

    private static final int STARTS_MAX = 3;
    private static final String USER = "stator-test";
    private static final String PASSWORD = "stator-test-secret";

    /** Give a process the credentials of the server. */
    static final List<String> JAVA_OPTIONS =
            List.of(
                    "-Daws.accessKeyId=" + USER,
                    "-Daws.secretAccessKey=" + PASSWORD,
                    "-Daws.region=us-east-1",
                    "-Daws.disableEc2Metadata=true");

    private final Path program;
    private final Path directory;
    private final URI endpoint;
    private @Nullable Process process;

    /** Starts the server, or skips the test if MinIO is not installed. */
    Minio(Path directory) throws IOException {
        Optional<Path> found = find();
        Installed.require(found.isPresent(), "minio is on the PATH, or MINIO names it");
        this.program = found.orElseThrow();
        this.directory = directory;
        this.endpoint = URI.create("http://127.0.0.1:" + ThreeProcesses.freePort("127.0.0.1"));
        Files.createDirectories(directory.resolve("data").resolve(BUCKET));
        start();
    }

    private static Optional<Path> find() {
        return Optional.ofNullable(System.getenv("MINIO"))
                .map(Path::of)
                .or(() ->
                        Arrays.stream(System.getenv("PATH").split(File.pathSeparator))
                                .map(each -> Path.of(each, "minio"))
                                .filter(Files::isExecutable)
                                .findFirst());
    }

    /** Starts the server, and starts it anew if it does not answer. Prints its log then. */
    void start() throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                startOnce();
                return;
            } catch (ConditionTimeoutException e) {
                String log = Files.readString(directory.resolve("minio.log"));
                System.err.println("MinIO has not answered at " + endpoint + ": " + log);
                if (attempt == STARTS_MAX) {
                    throw e;
                }
            }
        }
    }

    private void startOnce() throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(
                        program.toString(),
                        "server",
                        "--quiet",
                        "--address=" + endpoint.getAuthority(),
                        "--certs-dir=" + directory.resolve("certs"),
                        directory.resolve("data").toString());
        builder.environment()
                .putAll(
                        Map.of(
                                "MINIO_ROOT_USER",
                                USER,
                                "MINIO_ROOT_PASSWORD",
                                PASSWORD,
                                "MINIO_BROWSER",
                                "off",
                                "MINIO_UPDATE",
                                "off"));
        process =
                builder.redirectErrorStream(true)
                        .redirectOutput(directory.resolve("minio.log").toFile())
                        .start();
        ObjectStore store = store(BUCKET, "");
        try {
            await().atMost(Duration.ofSeconds(25))
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> store.list("none", "", 1).isEmpty());
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    URI endpoint() {
        return endpoint;
    }

    ObjectStore store(String bucket, String prefix) {
        return store(bucket, prefix, PASSWORD);
    }

    ObjectStore store(String bucket, String prefix, String password) {
        AwsCredentialsProvider credentials =
                StaticCredentialsProvider.create(AwsBasicCredentials.create(USER, password));
        return S3ObjectStore.of(new ArchiveLocation.Bucket(bucket, prefix), endpoint, credentials);
    }

    Bucket bucket(String name, boolean signsRightly) {
        String password = signsRightly ? PASSWORD : "wrong";
        return S3Buckets.of(
                name,
                endpoint,
                StaticCredentialsProvider.create(AwsBasicCredentials.create(USER, password)));
    }

    /** Kills the server. It can be started again. */
    void kill() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }

    @Override
    public void close() {
        kill();
    }
}
