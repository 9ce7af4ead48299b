package dev.stator.server.config;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.model.policy.Principal;
import dev.stator.protocol.nodes.NodeRole;
import dev.stator.protocol.nodes.NodeRoles;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class ConfigFileTest {
    private static final Path FILE = Path.of("/etc/stator/stator.yaml");

    private static final String CLUSTER =
            """
            nodes:
              - name: alpha
                zone: a
                rpc: 127.0.0.1:7400
                http: 127.0.0.1:8000
                dataDir: /var/lib/stator
              - {name: beta, zone: b, rpc: "127.0.0.2:7400", http: "127.0.0.2:8000", dataDir: beta-data}
              - {name: gamma, zone: c, rpc: "[::1]:7400", http: "[::1]:8000", dataDir: gamma-data}
            credentials:
              - accessKeyId: AKIDEXAMPLE
                secretAccessKey: secret/+1
                account: 000000000123
              - {accessKeyId: second, secretAccessKey: another}
            """;

    private static Settings flagsOf(String node) {
        return Settings.NONE.with(Setting.NAME, node);
    }

    @ParameterizedTest
    @EnumSource
    void everySettingHasHelpAndANameOfItsOwn(Setting.Command command) {
        List<Setting<?>> settings = Setting.of(command);
        assertThat(settings).allSatisfy(setting -> assertThat(setting.help()).endsWith("."));
        assertThat(settings.stream().flatMap(setting -> Stream.of(setting.key(), setting.flag())))
                .filteredOn(name -> !name.isEmpty())
                .doesNotHaveDuplicates();
    }

    @Test
    void everyKeyOfStartReachesTheSettings(@TempDir Path dir) throws Exception {
        Files.writeString(dir.resolve("keys.yaml"), "[{accessKeyId: a, secretAccessKey: b}]");
        String first =
                """
                {host: a, port: 1, dataDir: d, inMemory: false, credentialsFile: keys.yaml, region: eu-west-1,
                 tls: {certificate: c, key: k}, allowedOrigins: [], allowedHosts: [a.b], trustedProxies: ['::1'],
                 console: false, auditLog: true, auditLogDir: l, auditLogSize: 16, auditTables: [abc], metrics: 'a:2', scrubPeriod: 12h,
                 scrubRate: 8, throttling: report, alarmWebhooks: ['http://a'], archive: 's3://bucket',
                 archiveEndpoint: 'http://a', archiveProfile: p, archiveRegion: r, archiveAddressing: host,
                 archiveKeyFile: k, archiveSpool: 64, bucketStore: b, bucketProfile: p, bucketRegion: r,
                 bucketAddressing: host, buckets: [{name: abc, accounts: '123456789012'}],
                 functions: [{name: f, url: 'http://a', accounts: '123456789012'}], lambdaEndpoint: 'http://a',
                 queues: [{arn: 'arn:aws:sqs:r:123456789012:q', url: 'http://a', accounts: '123456789012'}]}
                """;
        String second =
                """
                {archiveSize: 64, policyMode: log, strict: false, allowReset: true, requestLog: true,
                 faults: [all, stale-read=0], faultSeed: 7, maxFaultsInARow: 3, nodeCapacity: 500, slowRequestTime: 9,
                 credentials: [{accessKeyId: a, secretAccessKey: b}]}
                """;
        String third =
                "{region: a, peers: [{region: b, endpoints: ['http://b'], secret: %s, accounts: '123456789012'}]}"
                        .formatted("s".repeat(32));
        String ofRoles =
                "{credentials: [{accessKeyId: a, secretAccessKey: b}], iamRoles: [], issuers: [], sessionKeys: {current: %s}}"
                        .formatted("a".repeat(64));
        List<Settings> read =
                Stream.of(first, second, third, ofRoles, "{regions: [a, b], functionsFile: f.yaml}")
                        .map(text ->
                                ConfigFile.parse(text, dir.resolve("s.yaml"))
                                        .embedded(Settings.NONE)
                                        .settings())
                        .toList();

        assertThat(Setting.of(Setting.Command.START))
                .filteredOn(setting -> read.stream().noneMatch(each -> each.has(setting)))
                .map(Setting::key)
                .containsOnly("");
    }

    @Test
    void aKeyIsCheckedAlsoWhereItsFlagWinsButAnUnusedDataDirectoryIsNot() {
        Settings flags = Settings.NONE.with(Setting.PORT, "1").with(Setting.DATA_DIR, "d");
        assertThatThrownBy(() -> ConfigFile.parse("port: x", FILE).embedded(flags))
                .hasMessageContaining("port: 'x'");
        assertThat(ConfigFile.parse("dataDir: ${NO_SUCH_NAME}", FILE).embedded(flags).data())
                .isEqualTo(new DataLocation.Directory(Path.of("d")));
    }

    @Test
    void aNodeRefusesSettingsThatWouldHaveNoEffect() {
        assertThatThrownBy(() ->
                        ConfigFile.parse(CLUSTER + "archiveKeyFile: key", FILE)
                                .node(flagsOf("beta")))
                .hasMessageContaining("need the key archive");
        assertThatThrownBy(() ->
                        ConfigFile.parse(CLUSTER, FILE)
                                .node(flagsOf("beta").with(Setting.NEW_ZONE, "true")))
                .hasMessageEndingWith("add --join");
    }

    @Test
    void emptyFileGivesTheDefaults() {
        EmbeddedConfig config = ConfigFile.empty().embedded(Settings.NONE);

        assertThat(config.http()).isEqualTo(new Endpoint("localhost", 8000));
        assertThat(config.data()).isEqualTo(new DataLocation.Directory(Path.of("stator-data")));
        assertThat(config.access().credentials()).isEmpty();
    }

    @Test
    void anEmojiMayStandAnywhere() {
        for (int before = 1_010; before < 1_030; before++) {
            String text = "#" + "x".repeat(before) + "\uD83D\uDE00\nport: 9000\n";

            assertThat(ConfigFile.parse(text, FILE).embedded(Settings.NONE).http().port())
                    .isEqualTo(9000);
        }
    }

    @Test
    void embeddedFileIsRead() {
        EmbeddedConfig config =
                ConfigFile.parse(
                                """
                                # how we run it here
                                host: 0.0.0.0
                                port: 9000
                                dataDir: data/./here
                                """,
                                FILE)
                        .embedded(Settings.NONE);

        assertThat(config.http()).isEqualTo(new Endpoint("0.0.0.0", 9000));
        assertThat(config.data())
                .isEqualTo(new DataLocation.Directory(Path.of("/etc/stator/data/here")));
    }

    @Test
    void flagsWinOverTheFile() {
        ConfigFile file = ConfigFile.parse("{host: 0.0.0.0, port: 9000, dataDir: data}", FILE);

        EmbeddedConfig config =
                file.embedded(
                        Settings.NONE
                                .with(Setting.HOST, "127.0.0.9")
                                .with(Setting.PORT, "0")
                                .with(Setting.DATA_DIR, "elsewhere"));

        assertThat(config.http()).isEqualTo(new Endpoint("127.0.0.9", 0));
        assertThat(config.data()).isEqualTo(new DataLocation.Directory(Path.of("elsewhere")));
    }

    @Test
    void inMemoryOfEitherSideIsOverruledByTheFlagsOnly() {
        Settings inMemory = Settings.NONE.with(Setting.IN_MEMORY, "true");
        Settings dataDir = Settings.NONE.with(Setting.DATA_DIR, "d");

        assertThat(ConfigFile.parse("dataDir: x", FILE).embedded(inMemory).data())
                .isEqualTo(new DataLocation.InMemory());
        assertThat(ConfigFile.parse("inMemory: true", FILE).embedded(Settings.NONE).data())
                .isEqualTo(new DataLocation.InMemory());
        assertThat(ConfigFile.parse("inMemory: true", FILE).embedded(dataDir).data())
                .isEqualTo(new DataLocation.Directory(Path.of("d")));
        assertThatThrownBy(() -> ConfigFile.empty().embedded(inMemory.with(Setting.DATA_DIR, "d")))
                .hasMessage("--in-memory and --data-dir exclude each other");
    }

    @Test
    void metricsAreServedWhereTheFileOrTheFlagSays() {
        Settings port = Settings.NONE.with(Setting.METRICS, "9464");
        ConfigFile file = ConfigFile.parse("metrics: 10.0.0.1:9000", FILE);

        assertThat(ConfigFile.empty().embedded(Settings.NONE).settings().get(Setting.METRICS))
                .isEmpty();
        assertThat(file.embedded(Settings.NONE).settings().get(Setting.METRICS))
                .contains(new Endpoint("10.0.0.1", 9000));
        assertThat(file.embedded(port).settings().get(Setting.METRICS))
                .contains(new Endpoint("127.0.0.1", 9464));
        assertThat(
                        ConfigFile.parse(CLUSTER + "metrics: 0.0.0.0:9000\n", FILE)
                                .node(flagsOf("beta"))
                                .settings()
                                .get(Setting.METRICS))
                .contains(new Endpoint("0.0.0.0", 9000));
    }

    @Test
    void clusterFileIsRead() {
        NodeConfig config = ConfigFile.parse(CLUSTER, FILE).node(flagsOf("beta"));

        assertThat(config.nodes())
                .extracting(NodeEntry::name)
                .containsExactly("alpha", "beta", "gamma");
        assertThat(config.self())
                .isEqualTo(
                        new NodeEntry(
                                "beta",
                                "b",
                                new Endpoint("127.0.0.2", 7400),
                                new Endpoint("127.0.0.2", 8000),
                                Path.of("/etc/stator/beta-data")));
        assertThat(config.nodes().getLast().rpc()).isEqualTo(new Endpoint("::1", 7400));
        assertThat(config.access().credentials())
                .containsExactly(
                        new Credential("AKIDEXAMPLE", "secret/+1", "000000000123"),
                        new Credential("second", "another", Credential.DEFAULT_ACCOUNT_ID));
    }

    @Test
    void credentialsMayBeInAFileOfTheirOwn(@TempDir Path dir) throws Exception {
        Path keys = dir.resolve("keys.yaml");
        Path file = dir.resolve("stator.yaml");
        Files.writeString(file, "{credentialsFile: keys.yaml, region: eu-west-1}");
        Files.writeString(
                keys,
                "credentials: [{accessKeyId: k, secretAccessKey: s, sessionToken: t, expires: 2030-01-01T00:00:00Z, operator: true}]");

        ClientAccess access = ConfigFile.read(file).embedded(Settings.NONE).access();

        assertThat(access.credentials())
                .containsExactly(
                        new Credential(
                                "k",
                                "s",
                                Optional.of("t"),
                                Optional.of(Instant.parse("2030-01-01T00:00:00Z")),
                                Principal.user(Credential.DEFAULT_ACCOUNT_ID, "k", true)));
        assertThat(access.source()).isPresent();
        assertThat(access.regionName()).isEqualTo("eu-west-1");
    }

    @Test
    void aCredentialsFileMayBeTheListAlone(@TempDir Path dir) throws Exception {
        Path keys = dir.resolve("keys.yaml");
        Files.writeString(keys, "- {accessKeyId: k, secretAccessKey: s}\n");
        assertThat(CredentialsFile.read(keys).keys())
                .extracting(Credential::accessKeyId)
                .containsExactly("k");
        Files.writeString(keys, "[]");
        assertThatThrownBy(() -> CredentialsFile.read(keys)).hasMessageContaining("no access key");
    }

    @Test
    void aCredentialsFileThatWouldLetEverybodyInIsRefused(@TempDir Path dir) throws Exception {
        Path keys = Files.writeString(dir.resolve("keys.yaml"), "credentials: []");
        ConfigFile file = ConfigFile.parse("credentialsFile: " + keys, FILE);

        assertThatThrownBy(() -> file.embedded(Settings.NONE))
                .hasMessage(keys + ":1: credentials: names no access key");
        Files.delete(keys);
        assertThatThrownBy(() -> file.embedded(Settings.NONE)).hasMessage(keys + ": no such file");
    }

    @Test
    void dataDirFlagConcernsTheOwnNodeOnly() {
        NodeConfig config =
                ConfigFile.parse(CLUSTER, FILE)
                        .node(flagsOf("beta").with(Setting.NODE_DATA_DIR, "/mnt/d"));

        assertThat(config.nodes())
                .extracting(NodeEntry::dataDir)
                .containsExactly(
                        Path.of("/var/lib/stator"),
                        Path.of("/mnt/d"),
                        Path.of("/etc/stator/gamma-data"));
    }

    @Test
    void aNodeHasTheRolesOfTheFileUnlessTheFlagSaysOthers() {
        String text =
                CLUSTER.replace("zone: a\n", "zone: a\n    roles: router, memds\n")
                        .replace("name: beta,", "name: beta, roles: [log, storage],");
        Settings flag = flagsOf("beta").with(Setting.ROLES, "log");

        assertThat(ConfigFile.parse(text, FILE).node(flagsOf("beta")).nodes())
                .extracting(NodeEntry::roles)
                .containsExactly(
                        NodeRoles.of(NodeRole.ROUTER, NodeRole.MEMDS),
                        NodeRoles.of(NodeRole.STORAGE),
                        NodeRoles.ALL);
        assertThat(ConfigFile.parse(text, FILE).node(flag).self().roles())
                .isEqualTo(NodeRoles.of(NodeRole.LOG));
    }

    @Test
    void unknownNodeNameIsRefused() {
        assertThatThrownBy(() -> ConfigFile.parse(CLUSTER, FILE).node(flagsOf("delta")))
                .isInstanceOf(ConfigException.class)
                .hasMessage(
                        "/etc/stator/stator.yaml: no node is called 'delta'; the file lists alpha, beta, gamma");
    }

    @Test
    void secretsAreNotPrinted() {
        assertThat(ConfigFile.parse(CLUSTER, FILE).node(flagsOf("beta")).toString())
                .contains("AKIDEXAMPLE")
                .doesNotContain("secret/+1");
        assertThatThrownBy(() ->
                        ConfigFile.parse(
                                        "credentials: [{accessKeyId: k, secretAccessKey: 'x y'}]",
                                        FILE)
                                .embedded(Settings.NONE))
                .hasMessageContaining("credentials[0].secretAccessKey")
                .hasMessageNotContaining("x y");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "port: 99999                | 1: port: '99999' is not a whole number between 0 and 65535",
                "port: 8e3                  | 1: port: '8e3' is not a whole number between 0 and 65535",
                "port: -1                   | 1: port: '-1' is not a whole number between 0 and 65535",
                "port: 99999999999999999999 | 1: port: '99999999999999999999' is not a whole number between 0 and 65535",
                "port:                      | 1: port: has no value",
                "port: [1]                  | 1: port: expected a single value",
                "port: {a: 1}               | 1: port: expected a single value",
                "~host: localhost\nprot: 1~ | 2: prot: unknown key; known at the top level: host, port, dataDir, inMemory, allowReset, requestLog, faults, faultSeed, maxFaultsInARow, credentialsFile, region, tls, credentials, policyMode, strict, iamRoles, issuers, sessionKeys, allowedOrigins, allowedHosts, trustedProxies, console",
                "iamRoles: [] | 1: iamRoles: belongs in the file that has the list 'credentials'",
                "scrubPeriod: 0s | 1: scrubPeriod: '0s' is not a period from 1s to 365d",
                "throttling: on | 1: throttling: 'on' is not one of off, report, provisioned",
                "scrubRate: fast | 1: scrubRate: 'fast' is not a number of MiB per second",
                "~host: a\nhost: b~         | 2: the key 'host' is given twice",
                "host: a/b                  | 1: host: 'a/b' is not a host name or an IP address",
                "inMemory: maybe            | 1: inMemory: 'maybe' is not true or false",
                "~dataDir: d\n\ninMemory: true~ | 3: inMemory: true contradicts dataDir",
                "nodes: []                  | 1: nodes: is for 'stator node'; 'stator start' runs all nodes in one process",
                "credentials: []            | 1: credentials: names no access key",
                "credentials: x             | 1: credentials: expected a list",
                "credentials: [x]           | 1: credentials[0]: expected keys and values",
                "~credentials:\n- accessKeyId: k~ | 2: credentials[0].secretAccessKey: is missing",
                "~credentials:\n- {accessKeyId: k, secretAccessKey: s}\n- {accessKeyId: k, secretAccessKey: t}~ | 3: credentials[1].accessKeyId: 'k' is given twice",
                "credentials: [{accessKeyId: k, secretAccessKey: s, account: 12}] | 1: credentials[0].account: '12' is not an account of 12 digits",
                "credentials: [{accessKeyId: k, secretAccessKey: s, acount: 12}] | 1: credentials[0].acount: unknown key; known in credentials[0]: accessKeyId, secretAccessKey, account, sessionToken, expires",
                "credentials: [{accessKeyId: k, secretAccessKey: s, expires: 2030-01-01T00:00:00Z}] | 1: credentials[0].expires: is for keys with a sessionToken only",
                "credentials: [{accessKeyId: k, secretAccessKey: s, sessionToken: t, expires: soon}] | 1: credentials[0].expires: 'soon' is not a time such as 2030-12-31T23:59:59Z",
                "~credentialsFile: c\ncredentials: []~ | 2: credentials: contradicts credentialsFile",
                "region: Mars               | 1: region: 'Mars' is not a region such as us-east-1",
                "tls: yes                   | 1: tls: expected keys and values",
                "~tls:\n  certificate: c~    | 2: tls.key: is missing",
                "tls: {certificate: c, key: k, ca: a} | 1: tls.ca: unknown key; known in tls: certificate, key, keyPassword",
                "[1, 2]                     | 1: expected keys and values at the top level",
                "~--- {}\n--- {}~           | 2: expected one YAML document, here a second one begins",
                "~host: &h localhost\ndataDir: *h~ | 2: aliases (*name) are not supported",
                "~host: a\nport: [1~        | 2: not YAML:",
                "~host: a\n\tport: 1~       | 2: not YAML:",
            })
    void badEmbeddedFilesAreRefusedByPlaceKeyAndValue(String text, String problem) {
        assertThatThrownBy(() -> ConfigFile.parse(text, FILE).embedded(Settings.NONE))
                .isInstanceOf(ConfigException.class)
                .message()
                .startsWith("/etc/stator/stator.yaml:" + problem)
                .doesNotContain("\n");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "name: beta,           | name: alpha,   | 7: nodes[1].name: 'alpha' is the name of another node",
                "name: beta,           | name: Beta,    | 7: nodes[1].name: 'Beta' is not a name of 1 to 40 characters a-z, 0-9 and - inside",
                "zone: b,              | zone: a,       | 2: nodes: are in 2 zones (a, c), expected 3: a table has a replica in each of three zones. For a cluster that exists, add --join",
                "zone: b,              | ~~             | 7: nodes[1].zone: is missing",
                "127.0.0.2:7400        | 127.0.0.1:7400 | 7: nodes[1].rpc: 127.0.0.1:7400 is the address of node alpha",
                "127.0.0.2:8000        | 127.0.0.1:8000 | 7: nodes[1].http: 127.0.0.1:8000 is the address of node alpha",
                "127.0.0.2:8000        | 127.0.0.2:7400 | 7: nodes[1].http: 127.0.0.2:7400 is also the node's address for rpc",
                "127.0.0.2:8000        | 127.0.0.1:7400 | 7: nodes[1].http: shares an address with the rpc of node alpha",
                "127.0.0.2:7400        | 127.0.0.2:0    | 7: nodes[1].rpc: the port must be between 1 and 65535, the other nodes have to find it",
                "127.0.0.2:7400        | 127.0.0.2      | 7: nodes[1].rpc: '127.0.0.2' is not host:port (an IPv6 address goes in brackets)",
                "127.0.0.2:7400        | ::1:7400       | 7: nodes[1].rpc: '::1:7400' is not host:port (an IPv6 address goes in brackets)",
                "127.0.0.2:7400        | 127.0.0.2:x    | 7: nodes[1].rpc: '127.0.0.2:x' is not host:port: the port is not a number",
                "127.0.0.2:7400        | 127.0.0.2:65536| 7: nodes[1].rpc: port 65536 is not between 0 and 65535",
                "name: beta,           | ~name: beta, roles: [router, memd],~ | 7: nodes[1].roles: 'memd' is not one of router, memds, storage, log",
                "name: beta,           | ~name: beta, roles: '',~ | 7: nodes[1].roles: has no value",
                "name: beta,           | ~name: beta, clientUrl: \"db1:8000\",~ | 7: nodes[1].clientUrl: 'db1:8000' is not an address that clients can call, such as https://db1.example.com:8000, without a user or a path",
                "name: beta,           | ~name: beta, clientUrl: \"http://0.0.0.0:8000\",~ | 7: nodes[1].clientUrl: 'http://0.0.0.0:8000' is not an address that clients can call, such as https://db1.example.com:8000, without a user or a path",
                "name: beta,           | ~name: beta, clientUrl: \"http://db1:8000/a\",~ | 7: nodes[1].clientUrl: 'http://db1:8000/a' is not an address that clients can call, such as https://db1.example.com:8000, without a user or a path",
                "name: beta,           | ~name: beta, rack: Top_1,~ | 7: nodes[1].rack: 'Top_1' is not a name of 1 to 40 characters a-z, 0-9 and - inside",
                "name: beta,           | ~name: beta, roles: [],~ | 7: nodes[1].roles: is empty",
                "name: beta,           | ~name: beta, roles: [[log]],~ | 7: nodes[1].roles: expected a list of single values",
                "credentials:          | port: 1        | 9: port: is for 'stator start'; 'stator node' reads it from the node's entry in nodes",
            })
    void badClusterFilesAreRefusedByPlaceKeyAndValue(String from, String to, String problem) {
        String text =
                CLUSTER.substring(0, CLUSTER.indexOf("credentials:") + 12)
                        .replace(from, to)
                        .replace(": 1:", ": 1");
        assertThat(text).isNotEqualTo(CLUSTER);
        assertThatThrownBy(() ->
                        ConfigFile.parse(text.replace("credentials:", ""), FILE)
                                .node(flagsOf("beta")))
                .isInstanceOf(ConfigException.class)
                .hasMessage("/etc/stator/stator.yaml:" + problem);
    }

    @Test
    void filesThatCannotBeReadAreRefused(@TempDir Path dir) throws Exception {
        Path latin = Files.write(dir.resolve("latin.yaml"), new byte[] {'h', (byte) 0xe4});
        Path huge = Files.write(dir.resolve("huge.yaml"), new byte[TextFile.BYTES_MAX + 1]);
        Path absent = dir.resolve("absent.yaml");

        assertThatThrownBy(() -> ConfigFile.read(absent)).hasMessage(absent + ": no such file");
        assertThatThrownBy(() -> ConfigFile.read(dir))
                .hasMessageStartingWith(dir + ": cannot be read: ");
        assertThatThrownBy(() -> ConfigFile.read(latin)).hasMessage(latin + ": not UTF-8 text");
        assertThatThrownBy(() -> ConfigFile.read(huge))
                .hasMessage(huge + ": longer than 1048576 bytes");
    }

    @Test
    void filesAreReadAsWindowsWritesThem(@TempDir Path dir) throws Exception {
        String text = "inMemory: True\r\nregion: eu-west-1\r\n";
        for (Charset charset : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
            Path file = Files.writeString(dir.resolve("marked.yaml"), "\ufeff" + text, charset);
            EmbeddedConfig config = ConfigFile.read(file).embedded(Settings.NONE);
            assertThat(config.data()).isEqualTo(new DataLocation.InMemory());
            assertThat(config.access().region()).contains("eu-west-1");
        }
    }

    @Test
    void deepNestingIsRefused() {
        String text = "a: " + "[".repeat(100) + "]".repeat(100);
        assertThatThrownBy(() -> ConfigFile.parse(text, FILE).embedded(Settings.NONE))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("nested more than 16 levels deep");
    }

    @Test
    void embeddedClusterHasAsManyZonesAsAGroupHasReplicas() {
        List<String> zones = EmbeddedConfig.ZONES;
        assertThat(zones).hasSize(ConfigFile.ZONES).doesNotHaveDuplicates();
    }

    @Test
    void aWebhookWithoutAPathIsAnAlertmanagerAndABadOneIsNotRepeated() {
        String urls = "alarmWebhooks: [http://127.0.0.1:9093, 'https://u:p@127.0.0.2/hook?to=x']\n";
        NodeConfig config = ConfigFile.parse(urls + CLUSTER, FILE).node(flagsOf("alpha"));
        assertThat(config.settings().get(Setting.ALARM_WEBHOOKS))
                .map(Object::toString)
                .containsExactly(
                        "http://127.0.0.1:9093/api/v2/alerts", "https://u:p@127.0.0.2/hook?to=x");
        assertThatThrownBy(() ->
                        ConfigFile.parse("alarmWebhooks: u:secret@127.0.0.1:9093\n" + CLUSTER, FILE)
                                .node(flagsOf("alpha")))
                .hasMessageContaining("alarmWebhooks")
                .hasMessageContaining("expected URLs such as")
                .hasMessageNotContaining("secret");
    }
}
