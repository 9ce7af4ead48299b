package dev.stator.server.roles.buckets;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.archive.importexport.Bucket;
import dev.stator.archive.importexport.BucketException;
import dev.stator.archive.objects.StoreCalls;
import dev.stator.protocol.importexport.BucketPath;
import dev.stator.protocol.importexport.ImportExportSpec;
import dev.stator.server.config.ConfigFile;
import dev.stator.server.config.Credential;
import dev.stator.server.config.Settings;
import dev.stator.server.startup.launch.StartException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests who reaches which files. */
class BucketsTest {
    private static final String ADA = "111111111111";
    private static final byte[] TEXT = "0123456789".getBytes(UTF_8);

    @TempDir private Path directory;

    private Optional<Buckets> configured(String text) throws StartException {
        return Buckets.of(
                ConfigFile.parse("dataDir: data\n" + text, directory.resolve("stator.yaml"))
                        .embedded(Settings.NONE));
    }

    private static BucketPath path(String bucket) {
        return new BucketPath(bucket, Optional.empty(), Optional.empty());
    }

    private Path folder() throws IOException {
        return Files.createDirectories(directory.resolve("data/buckets/own"));
    }

    private Bucket open(String name) throws IOException, StartException {
        return configured("").orElseThrow().open(Credential.DEFAULT_ACCOUNT_ID, path(name));
    }

    private static void assertFails(String code, ThrowingCallable call) {
        assertThatThrownBy(call).isInstanceOf(BucketException.class).hasMessageStartingWith(code);
    }

    @Test
    void aJobThatIsAbortedDoesNotWaitForItsFolder() throws Exception {
        Files.write(folder().resolve("file"), TEXT);
        Bucket bucket = open("own");
        StoreCalls calls = new StoreCalls(() -> 0);
        StoreCalls.Call<Boolean> abort =
                () -> {
                    calls.abortAfter(0);
                    return true;
                };

        calls.run(() -> {
            assertThatThrownBy(() -> StoreCalls.execute(abort))
                    .isInstanceOf(InterruptedIOException.class);
            assertThatThrownBy(() -> bucket.find("file"))
                    .isInstanceOf(InterruptedIOException.class);
        });

        assertThat(bucket.find("file")).isPresent();
    }

    @Test
    void anObjectKeepsItsVersionOnlyIfItIsWrittenAgainWithTheSameBytes() throws Exception {
        byte[] content = new byte[200_000];
        Path file = Files.write(folder().resolve("file"), content);
        Files.setLastModifiedTime(file, FileTime.fromMillis(1_000));
        Bucket bucket = open("own");
        List<Bucket.Listed> before = bucket.list("", "");

        bucket.write("file", content, ImportExportSpec.Sse.NONE);
        assertThat(bucket.list("", "")).isEqualTo(before);
        assertThat(folder().toFile().list()).containsExactly("file");

        content[content.length - 1] = 1;
        bucket.write("file", content, ImportExportSpec.Sse.NONE);
        assertThat(bucket.list("", "")).isNotEqualTo(before);
        assertThat(file).hasBinaryContent(content);
    }

    @Test
    void anAccountHasOnlyTheBucketsThatListIt() throws Exception {
        Files.write(folder().resolve("file"), TEXT);
        Buckets buckets =
                configured("buckets: [{name: own, accounts: ['" + ADA + "']}]").orElseThrow();

        assertThat(buckets.open(ADA, path("own")).list("", "")).hasSize(1);
        assertFails("S3AccessDenied", () -> buckets.open(ADA, path("other")));
        assertFails(
                "S3AccessDenied", () -> buckets.open(Credential.DEFAULT_ACCOUNT_ID, path("own")));
        assertFails(
                "S3AccessDenied",
                () ->
                        buckets.open(
                                ADA,
                                new BucketPath(
                                        "own", Optional.of("222222222222"), Optional.empty())));
        assertFails("S3AccessDenied", () -> configured("").orElseThrow().open(ADA, path("own")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    bucketStore: data | overlap
                    bucketStore: . | overlap
                    bucketStore: data/archive | overlap
                    bucketStore: alias | overlap
                    archive: data/buckets/own/archive | overlap
                    bucketStore: b; archive: b/x | overlap
                    bucketStore: b; archiveKeyFile: b/x/key | overlap
                    bucketStore: http://127.0.0.1:1 | needs the key buckets
                    bucketStore: s3://; archive: s3://abc/x; buckets: [{name: abc, accounts: '111111111111'}] | holds the archive
                    bucketStore: s3://abc | s3:// alone
                    buckets: [{name: ../abc, accounts: '111111111111'}] | not a bucket's name
                    buckets: [{name: abc, accounts: 1}] | twelve digits
                    buckets: [{name: abc}] | is missing
                    """)
    void settingsThatWouldExposeFilesAreRefused(String text, String reason) throws IOException {
        Files.createSymbolicLink(
                directory.resolve("alias"), Files.createDirectories(directory.resolve("data")));

        assertThatThrownBy(() -> configured(text.replace("; ", "\n"))).hasMessageContaining(reason);
    }

    @Test
    void noLinkIsFollowedAndNoKeyClimbs() throws Exception {
        Path outside = Files.createDirectories(directory.resolve("outside"));
        Path secret = Files.write(outside.resolve("secret"), TEXT);
        Files.createSymbolicLink(folder().resolve("folder"), outside);
        Files.createSymbolicLink(folder().resolveSibling("linked"), outside);
        Bucket bucket = open("own");
        bucket.write("file", TEXT, ImportExportSpec.Sse.NONE);
        Bucket.Listed listed = bucket.find("file").orElseThrow();
        Files.delete(folder().resolve("file"));
        Files.createSymbolicLink(folder().resolve("file"), secret);

        assertFails("S3AccessDenied", () -> bucket.read(listed, 0, 1));
        assertFails("S3AccessDenied", () -> open("linked").list("", ""));
        assertFails("S3AccessDenied", () -> open("..").list("", ""));
        for (String key :
                List.of(
                        "file",
                        "folder/secret",
                        "folder/new/x",
                        "../../../outside/secret",
                        secret.toString())) {
            assertFails("S3AccessDenied", () -> bucket.list(key, ""));
            assertFails(
                    "S3AccessDenied",
                    () -> bucket.write(key, new byte[0], ImportExportSpec.Sse.NONE));
        }
        assertThat(outside.toFile().list()).containsExactly("secret");
        assertThat(secret).hasBinaryContent(TEXT);
    }

    @Test
    void pagesListEveryFileOfAPrefixOnce() throws Exception {
        List<String> keys = new ArrayList<>(List.of("a-b", "a.c/d/e", "ab"));
        IntStream.range(0, Bucket.LIST_MAX + 5).forEach(i -> keys.add("a/" + i % 3 + "/" + i));
        for (String key : Stream.concat(keys.stream(), Stream.of("b", "ba/a")).toList()) {
            Files.createDirectories(folder().resolve(key).resolveSibling(""));
            Files.createFile(folder().resolve(key));
        }

        List<Bucket.Listed> first = open("own").list("a", "");
        List<Bucket.Listed> second = open("own").list("a", first.getLast().key());

        assertThat(first).hasSize(Bucket.LIST_MAX);
        assertThat(Stream.concat(first.stream(), second.stream()).map(Bucket.Listed::key).sorted())
                .containsExactlyElementsOf(keys.stream().sorted().toList());
    }

    @Test
    void aKeyThatNoFileCanHaveEndsTheJob() throws Exception {
        Files.write(folder().resolve("file"), TEXT);

        assertFails(
                "S3Error", () -> open("own").write("file/below", TEXT, ImportExportSpec.Sse.NONE));
        assertFails(
                "S3Error",
                () -> open("own").write("x".repeat(300) + "/y", TEXT, ImportExportSpec.Sse.NONE));
        assertFails("S3NoSuchBucket", () -> open("none").list("", ""));
    }
}
