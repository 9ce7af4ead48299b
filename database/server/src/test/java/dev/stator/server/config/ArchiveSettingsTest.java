package dev.stator.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.archive.objects.BlockSeal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ArchiveSettingsTest {
    @TempDir private Path directory;

    private static Settings read(String text, Settings flags) {
        return ConfigFile.parse(text, Path.of("/etc/stator/stator.yaml"))
                .embedded(flags)
                .settings();
    }

    private static Settings read(String text) {
        return read(text, Settings.NONE);
    }

    @Test
    void theArchiveIsADirectoryBesideTheFileOrABucket() {
        assertThat(read("archive: ../old").get(Setting.ARCHIVE))
                .contains(new ArchiveLocation.Directory(Path.of("/etc/old")));
        assertThat(read("archive: s3://my.bucket").get(Setting.ARCHIVE))
                .contains(new ArchiveLocation.Bucket("my.bucket", ""));
        assertThat(read("archive: s3://bucket/a/b/").get(Setting.ARCHIVE))
                .contains(new ArchiveLocation.Bucket("bucket", "a/b/"));
    }

    @Test
    void flagsWinOneByOne() {
        Settings settings =
                read("{archive: b, archiveSpool: 64}", Settings.NONE.with(Setting.ARCHIVE, "a"));
        assertThat(settings.get(Setting.ARCHIVE))
                .contains(new ArchiveLocation.Directory(Path.of("a")));
        assertThat(settings.get(Setting.ARCHIVE_SPOOL_MIB)).contains(64);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "archive: gs://bucket|neither a directory nor s3://",
                "archive: s3:/bucket|neither a directory nor s3://",
                "archive: s3://Bucket|a bucket's name",
                "archive: s3://bucket/a//b|not a prefix",
                "archive: s3://bucket/../b|not a prefix",
                "archiveEndpoint: localhost:9000|not a URL",
                "archiveEndpoint: http://a:b@localhost|must hold no credentials",
                "{archive: a, archiveEndpoint: http://localhost}|needs an archive of the form s3://",
                "archiveAddressing: dns|neither path nor host",
                "archiveRegion: a b|not a name",
                "archiveSpool: 1|not a number of MiB from 16",
                "archiveSize: 1g|not a number of MiB",
                "{archive: a, archiveSize: 64}|default archive only"
            })
    void aSettingThatCannotWorkIsRefused(String text, String cause) {
        assertThatThrownBy(() -> read(text))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(cause);
    }

    @Test
    void aKeyFileHasAKeyOnEachLineAndIsNeverQuoted() throws IOException {
        Path file = directory.resolve("key");
        Files.writeString(file, "# new\n" + "aB".repeat(32) + "\r\n\n" + "01".repeat(32));
        BlockSeal both = ArchiveKeyFile.read(file);
        Files.writeString(file, "01".repeat(32) + "\nencrypted-only");
        BlockSeal strict = ArchiveKeyFile.read(file).quick();
        byte[] encrypted = strict.seal("a", 0, new byte[1]);
        byte[] plain = BlockSeal.PLAIN.seal("a", 0, new byte[1]);
        assertThat(both.open("a", 0, encrypted, 1))
                .isEqualTo(both.open("a", 0, plain, 1))
                .isEqualTo(strict.open("a", 0, encrypted, 1));
        assertThatThrownBy(() -> strict.open("a", 0, plain, 1))
                .hasMessageContaining("is not encrypted");

        Files.writeString(file, "\nhunter2");
        assertThatThrownBy(() -> ArchiveKeyFile.read(file))
                .hasMessageContainingAll("key:2", "openssl rand -hex 32")
                .hasMessageNotContaining("hunter2");
        Files.writeString(file, "# none");
        assertThatThrownBy(() -> ArchiveKeyFile.read(file)).hasMessageContaining("holds no key");
        Files.writeString(file, "\uFEFF" + "5a".repeat(32) + "\r\n");
        assertThat(ArchiveKeyFile.read(file).seal("a", 0, new byte[1]))
                .as("as Notepad saves it")
                .hasSameSizeAs(encrypted);
    }

    @ParameterizedTest
    @CsvSource({
        "archiveEndpoint: http://a:hunter2^@localhost",
        "archiveEndpoint: http://a:hunter2/x@localhost",
        "archiveEndpoint: http://localhost?key=hunter2",
        "archive: s3://a:hunter2@bucket",
        "bucketStore: s3://a:hunter2?@bucket",
        "bucketStore: http://a:hunter2 @localhost"
    })
    void aRefusalQuotesNoPassword(String text) {
        assertThatThrownBy(() -> read(text))
                .isInstanceOf(ConfigException.class)
                .hasMessageNotContaining("hunter2");
    }
}
