package dev.stator.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MisreadSettingsTest {
    @TempDir private Path directory;

    private ConfigFile file(String text) {
        return ConfigFile.parse(text, directory.resolve("stator.yaml"));
    }

    private EmbeddedConfig read(String text) {
        return file(text).embedded(Settings.NONE);
    }

    private String secret(String written) throws IOException {
        Path keys =
                Files.writeString(
                        directory.resolve("keys.yaml"),
                        "- accessKeyId: a\n  secretAccessKey: " + written);
        return CredentialsFile.read(keys).keys().getFirst().secretAccessKey();
    }

    @Test
    void aWholeValueComesFromTheEnvironment() {
        assertThat(read("tls: {certificate: c, key: k, keyPassword: '${PATH}'}").access().tls())
                .contains(
                        new TlsFiles(
                                directory.resolve("c"),
                                directory.resolve("k"),
                                Optional.of(System.getenv("PATH"))));
        assertThatThrownBy(() -> read("allowedOrigins: ['${NO_SUCH_NAME}']"))
                .hasMessageEndingWith(
                        ":1: allowedOrigins: the environment variable NO_SUCH_NAME is not set");
        assertThatThrownBy(() -> read("allowedOrigins: [${PATH}]"))
                .hasMessageContaining("in quotes");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "${no_such_name}",
                "${KEY:-hidden}",
                "hidden-${KEY}",
                "$PATH",
                "$(KEY)",
                "'{{.key}}'",
                "'%KEY%'",
                "<your-key>",
                "~",
                "hidden-${my_key}",
                "'#{KEY}#'",
                "((key))",
                "'%env(KEY)%'",
                "<path:vault/data#key>",
                "!env hidden",
                "!hidden",
                "!!binary aGlkZGVu",
                "!vault {a: b}"
            })
    void whatStandsForASecretIsRefusedWithoutQuotingIt(String written) {
        assertThatThrownBy(() -> secret(written))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("keys.yaml:2: ")
                .hasMessageNotContaining("hidden");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "$ECRET1",
                "pa$$word",
                "$ecret",
                "$uper_secret",
                "a${b}c",
                "!x",
                "100%",
                "$2b$12$abc"
            })
    void aSecretMayHaveSuchSigns(String text) throws IOException {
        assertThat(secret("!!str '" + text + "'")).isEqualTo(text);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "nas:/export",
                "me@nas:x",
                "off",
                "None",
                "127.0.0.1:9000",
                "~/x",
                "$HOME/x",
                "~john.doe/x",
                "%AppData%/x",
                "fd00::10:20",
                "nas01:22/x",
                "/mnt/${DISK}/x",
                "\\\\nas\\x",
                "//no-such-nas/x",
                "s3//b",
                "\"x\""
            })
    void whatIsHardlyAFolderIsRefused(String text) {
        for (String key : List.of("archive", "bucketStore", "dataDir")) {
            assertThatThrownBy(() -> read(key + ": '" + text + "'"))
                    .hasMessageContainingAll(key, "Expected a directory");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "./off",
                "./nas:",
                "/mnt/a:b",
                "offsite",
                "run-2026-12-29T08:00:00+01:00",
                "2026-12-29_08:00/x",
                "run-08:00:00",
                "archive.old",
                "example.com",
                "../x~",
                "my archive",
                "s3"
            })
    void otherTextsAreFolders(String text) {
        assertThat(read("archive: '" + text + "'").settings().get(Setting.ARCHIVE))
                .contains(new ArchiveLocation.Directory(directory.resolve(text).normalize()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"nas:/export", "~", "~/x", "${NO_SUCH_NAME}"})
    void aFolderStaysOnceItHoldsAnArchive(String text) throws IOException {
        Path folder = directory.resolve(text);
        Files.createDirectories(folder.resolve("other"));
        assertThatThrownBy(() -> read("archive: " + text)).isInstanceOf(ConfigException.class);
        Files.createDirectory(folder.resolve(new UUID(1, 2).toString()));
        assertThat(read("archive: " + text).settings().get(Setting.ARCHIVE))
                .contains(new ArchiveLocation.Directory(folder));
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.9/b", "s3.example.com/b", "localhost", "minio.internal"})
    void onlyADataDirectoryMayBeNamedAfterAHost(String text) {
        assertThatThrownBy(() -> read("archive: " + text)).hasMessageContaining("an address");
        assertThatThrownBy(() -> read("bucketStore: " + text)).hasMessageContaining("an address");
        assertThatCode(() -> read("dataDir: " + text)).doesNotThrowAnyException();
    }

    @Test
    void aNameInSmallLettersIsAPlaceholderWhereItsVariableIsSet() {
        assertThat(ConfigSection.isPlaceholder("$my_key", Set.of("my_key"))).isTrue();
        assertThat(ConfigSection.isPlaceholder("$my_key", Set.of("other"))).isFalse();
    }

    @Test
    void aTagOfANumberDropsNothing() throws IOException {
        assertThat(secret("!!float 1.50")).isEqualTo("1.50");
    }

    @Test
    void anEndpointMayHaveAnAtSignInItsPathOnly() {
        assertThat(Parsers.s3Endpoint("http://store/team@site")).hasPath("/team@site");
        assertThatThrownBy(() -> Parsers.s3Endpoint("http://key:hid/den@store"))
                .hasMessageContaining("no credentials");
    }

    @Test
    void aNodeKeepsItsDataAndDoesNotJudgeTheDirectoriesOfOthers() throws IOException {
        Files.createDirectories(directory.resolve("${PATH}/wal"));
        String nodes =
"""
nodes:
- {name: a, zone: a, rpc: 'a:1', http: 'a:2', dataDir: '${PATH}'}
- {name: b, zone: b, rpc: 'b:1', http: 'b:2', dataDir: '~/b'}
- {name: c, zone: c, rpc: 'c:1', http: 'c:2', dataDir: '${NO_SUCH_NAME}'}
""";
        assertThat(file(nodes).node(Settings.NONE.with(Setting.NAME, "a")).self().dataDir())
                .isEqualTo(directory.resolve("${PATH}"));
        assertThatThrownBy(() -> file(nodes).node(Settings.NONE.with(Setting.NAME, "b")))
                .hasMessageContaining("~/b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"bucketStore", "archiveEndpoint", "alarmWebhooks"})
    void anUnderscoreInAHostIsNamed(String key) {
        assertThatThrownBy(() -> read(key + ": http://object_store:9000"))
                .hasMessageContaining("underscore");
        assertThatThrownBy(() -> read(key + ": ftp://store/a_b"))
                .hasMessageNotContaining("underscore");
    }

    @Test
    void anEscapeBeyondUnicodeIsNotYaml() {
        assertThatThrownBy(() -> read("host: \"\\U99999999\"")).hasMessageContaining("not YAML");
    }

    @Test
    void aNoBreakSpaceIsNamed() {
        assertThatThrownBy(() -> read("port:\u00a08000")).hasMessageContaining("no-break space");
    }
}
