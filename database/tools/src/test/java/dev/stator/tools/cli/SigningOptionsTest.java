package dev.stator.tools.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.stator.tools.client.AccessKey;
import dev.stator.tools.client.BlockingClient;
import dev.stator.tools.client.ClientLoop;
import dev.stator.tools.client.Credentials;
import dev.stator.tools.client.Endpoint;
import dev.stator.tools.client.RequestSigner;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/**
 * Where a command's key comes from. The mock is also the proxy, so no call can leave the machine.
 */
@Tag("slow")
class SigningOptionsTest {
    private static final String KEY = "aws_access_key_id=FILE,aws_secret_access_key=SECRET";
    private static final String WEB = "role_arn=web,web_identity_token_file=~/token";
    private static final String REFUSED = "UnrecognizedClientException";

    private final MockSts sts = new MockSts();
    private final Map<String, String> environment = new HashMap<>();
    private final StringWriter warnings = new StringWriter();
    private final Path home;

    SigningOptionsTest(@TempDir Path home) throws IOException {
        this.home = home;
        Files.createDirectory(home.resolve(".aws"));
        Files.writeString(home.resolve("token"), "SECRET\n");
        environment.put("HOME", home.toString());
        environment.put("AWS_ENDPOINT_URL_STS", sts.url());
        environment.put("AWS_EC2_METADATA_DISABLED", "true");
        environment.put("HTTP_PROXY", sts.url().replace("//", "//a:b@"));
        environment.put("HTTPS_PROXY", sts.url());
    }

    @AfterEach
    void stop() {
        sts.close();
    }

    /** Commas separate the lines. */
    private void write(String file, String lines) throws IOException {
        Files.writeString(
                home.resolve(".aws").resolve(file),
                lines.replace(',', '\n').replace("URL", sts.url()));
    }

    private void setWebIdentity() {
        environment.put("AWS_WEB_IDENTITY_TOKEN_FILE", home.resolve("token").toString());
        environment.put("AWS_ROLE_ARN", "pod");
    }

    private Credentials resolve(String... flags) {
        CommandSpec spec = CommandSpec.create();
        SigningOptions options = new SigningOptions(spec, environment);
        options.addTo(spec);
        new CommandLine(spec).setErr(new PrintWriter(warnings)).parseArgs(flags);
        return options.credentials();
    }

    @Test
    void eachSourcePrecedesThoseBeforeIt() throws IOException {
        assertThat(resolve().key()).isEqualTo(AccessKey.ANY);
        setWebIdentity();
        assertThat(resolve().key().id()).isEqualTo("SESSION1");
        write("config", "[default]," + KEY + ",[profile p]," + KEY.replace("FILE", "NAMED"));
        assertThat(resolve().key().id()).isEqualTo("FILE");
        write("credentials", "[default],aws_access_key_id=OTHER,aws_secret_access_key=");
        assertThat(resolve().key().id()).isEqualTo("OTHER");
        environment.put("AWS_PROFILE", "p");
        assertThat(resolve().key().id()).isEqualTo("NAMED");
        environment.put("AWS_ACCESS_KEY_ID", "VARIABLE");
        assertThat(resolve().key().id()).isEqualTo("VARIABLE");
        assertThat(resolve("--profile=default").key().id()).isEqualTo("OTHER");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\uFEFF[default]\r," + KEY,
                " [ default ] mine,  AWS_ACCESS_KEY_ID = FILE,\taws_secret_access_key = SECRET",
                "a=b,[,[],[services],[profile other],region: x,=y,[default]," + KEY,
                "[default],"
                        + KEY
                        + ",s3 =,  aws_access_key_id = NESTED,aws_session_token =,  a = b",
                "[default]," + KEY + ",[profile default],output=json",
                "[profile other],role_arn=a,role_arn=b,[default]," + KEY + "," + KEY,
                "[default]," + KEY + ",[profile production,aws_access_key_id=OTHER",
                "[profile \"default\"],aws_access_key_id: FILE,aws_secret_access_key:SECRET"
            })
    void readsFilesThatTheSdkAloneWouldNot(String config) throws IOException {
        write("config", config);
        assertThat(resolve().key()).isEqualTo(new AccessKey("FILE", "SECRET", ""));
    }

    @Test
    void namesAndValuesMayHaveAnyCharacter() throws IOException {
        write("credentials", "[my büro*]," + KEY + "+/%41 #a ;b");
        write("config", "[profile my büro*],region=eu-west-1");
        Credentials found = resolve("--profile=my büro*");
        assertThat(found.key().secret()).isEqualTo("SECRET+/%41 #a ;b");
        assertThat(found.region()).isEqualTo("eu-west-1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "source_profile=r,[profile r],role_arn=unused," + KEY,
                "credential_source=Environment"
            })
    void eachRoleOfAChainSignsForTheNext(String source) throws IOException {
        environment.put("AWS_ACCESS_KEY_ID", source.contains(KEY) ? "UNUSED" : "FILE");
        write(
                "config",
                "[profile p],role_arn=outer,source_profile=q,region=eu-west-1,external_id=e,"
                        + "duration_seconds=900,role_session_name=me,[profile q],role_arn=inner,"
                        + source);
        assertThat(resolve("--profile=p").key().id()).isEqualTo("SESSION2");
        assertThat(sts.requests.getFirst()).contains("Credential=FILE/", "RoleArn=inner");
        assertThat(sts.requests.getLast())
                .contains(
                        "Credential=SESSION1/",
                        "/eu-west-1/sts/",
                        "RoleArn=outer",
                        "ExternalId=e",
                        "DurationSeconds=900",
                        "RoleSessionName=me");
    }

    @Test
    void eachEndpointPrecedesThoseBeforeIt() throws IOException {
        environment.remove("AWS_ENDPOINT_URL_STS");
        String config =
                "[profile p],role_arn=r,source_profile=q,endpoint_url=URL/p,[profile q]," + WEB;
        write("config", config);
        assertTokenGoesTo("/p");
        write("config", config + ",endpoint_url=URL/q");
        assertTokenGoesTo("/q");
        write(
                "config",
                config + ",endpoint_url=URL/q,services=s,[services s],sts =, endpoint_url=URL/s");
        assertTokenGoesTo("/s");
        environment.put("AWS_ENDPOINT_URL", sts.url() + "/all");
        assertTokenGoesTo("/all");
        environment.put("AWS_ENDPOINT_URL_STS", "http://sts.invalid");
        assertTokenGoesTo("http://sts.invalid");
        assertThat(sts.requests.getFirst()).contains("Basic YTpi");
    }

    private void assertTokenGoesTo(String url) {
        sts.requests.clear();
        resolve("--profile=p");
        assertThat(sts.requests.getFirst()).startsWith(url).endsWith("WebIdentityToken=SECRET");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    role_arn=r,credential_source=Ec2InstanceMetadata | q has a credential_source other than Environment
                    role_arn=r,credential_source=EcsContainer | q has a credential_source other than Environment
                    role_arn=r,credential_source=Environment | AWS_ACCESS_KEY_ID is not set
                    role_arn=r,source_profile=p | cycle of source_profile: p, q, p
                    role_arn=r,source_profile=absent | has no [absent], the second no [profile absent]
                    role_arn=r | needs exactly one of
                    role_arn=r,source_profile=p,credential_source=Environment | needs exactly one of
                    role_arn=r,mfa_serial=m | has mfa_serial
                    role_arn=r,source_profile=p,duration_seconds=1h | no whole number
                    role_arn=r,source_profile=p,services=s | names [services s]
                    role_arn=r,source_profile=p,endpoint_url=localhost | not of the form http://HOST:PORT
                    role_arn=r,web_identity_token_file=~/absent | absent: NoSuchFileException
                    role_arn=r,web_identity_token_file=/dev/null | is empty
                    role_arn=r,web_identity_token_file=/dev/zero | is larger than 4 MiB
                    web_identity_token_file=~/token | and no role_arn
                    aws_access_key_id=A,#[prod],aws_access_key_id=B | q has two values of aws_access_key_id in
                    role_arn=a,profile prod],role_arn=b | q has two values of role_arn in
                    credential_process=printf '{"AccessKeyId":"A%sr"\\054"SecretAccessKey":"B"}' '\\' | with a control character
                    sso_session=s | aws configure export-credentials --profile q
                    credential_process=echo SECRET | printed no JSON
                    credential_process=cat ; exit 3 | ended with exit code 3
                    """)
    void aBadSourceIsRefusedBeforeAnyCall(String source, String message) throws IOException {
        setWebIdentity();
        environment.remove("AWS_ENDPOINT_URL_STS");
        write(
                "config",
                "[profile p],role_arn=r,source_profile=q,endpoint_url=URL,[profile q]," + source);
        assertRefused(message);
        assertThat(sts.requests).isEmpty();
    }

    private void assertRefused(String message) {
        assertThatThrownBy(() -> resolve("--profile=p"))
                .isInstanceOf(ParameterException.class)
                .hasMessageContaining(message)
                .hasMessageNotContaining("SECRET");
    }

    @ParameterizedTest
    @CsvSource({
        "mistyped, region=r, any",
        "p, aws_access_key_id=FILE, any",
        "p, web_identity_token_file=f, any",
        "p, region=r, SESSION1"
    })
    void theWebIdentityDoesNotStandInForABrokenProfile(String name, String setting, String key)
            throws IOException {
        setWebIdentity();
        environment.put("AWS_PROFILE", name);
        write("config", "[profile p]," + setting);
        assertThat(resolve().key().id()).isEqualTo(key);
        assertThat(warnings.toString().contains("signed with the key 'any', since profile " + name))
                .isEqualTo(key.equals("any"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"AWS_ACCESS_KEY_ID", "AWS_SESSION_TOKEN"})
    void aVariableAddsNoHeader(String variable) {
        environment.put("AWS_ACCESS_KEY_ID", "A");
        environment.put(variable, "A\r\nB: C");
        assertThatThrownBy(this::resolve)
                .isInstanceOf(ParameterException.class)
                .hasMessageContaining("control character");
    }

    @Test
    void anAnswerIsBoundedAndAddsNoHeader() throws IOException {
        write("config", "[profile p]," + WEB);
        sts.fixed = new MockSts.Answer(200, " ".repeat((1 << 20) + 1));
        assertRefused("larger than 1 MiB");
        String error = "<R><Error><Code>Bad</Code><Message>TEXT</Message></Error></R>";
        sts.fixed = new MockSts.Answer(400, error.replace("TEXT", "x".repeat(100_000)));
        assertThatThrownBy(() -> resolve("--profile=p")).message().hasSizeBetween(2_000, 3_000);
        sts.fixed =
                new MockSts.Answer(
                        200,
                        """
                        <R><AssumeRoleWithWebIdentityResult><Credentials><AccessKeyId>A</AccessKeyId>
                        <SecretAccessKey>B</SecretAccessKey><SessionToken>C&#13;&#10;D:E</SessionToken>
                        <Expiration>2100-01-01T00:00:00Z</Expiration></Credentials></AssumeRoleWithWebIdentityResult></R>
                        """);
        assertRefused("the answer has no credentials");
    }

    @Test
    void aChainIsBounded() throws IOException {
        StringBuilder profiles = new StringBuilder();
        for (int i = 1; i <= 17; i++) {
            profiles.append("[%1$s],role_arn=r,source_profile=%1$sp,".formatted("p".repeat(i)));
        }
        write("credentials", profiles.toString());
        assertRefused("more than 16 roles");
    }

    @Test
    void noTokenIsSentWithoutANamedEndpoint() throws IOException {
        environment.remove("AWS_ENDPOINT_URL_STS");
        environment.put("AWS_ENDPOINT_URL_DYNAMODB", sts.url());
        setWebIdentity();
        assertThat(resolve().key()).isEqualTo(AccessKey.ANY);
        assertThat(resolve().hintFor(REFUSED)).contains("set AWS_ENDPOINT_URL_STS");
        assertRefused("profile p has no access key");
        write("config", "[profile p]," + WEB);
        assertRefused("no STS endpoint is named for the role web");
        assertThat(sts.requests).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    400 | <R><Error><Code>Bad</Code><Message>not SECRET</Message></Error></R> | Bad: not (token)
                    404 | SECRET | status 404
                    200 | <a><SECRET></a> | a malformed setting or answer
                    200 | <R><AssumeRoleWithWebIdentityResult/></R> | the answer has no credentials
                    """)
    void aBadAnswerIsReportedWithoutSecrets(int status, String body, String message)
            throws IOException {
        sts.fixed = new MockSts.Answer(status, body);
        environment.put("AWS_ENDPOINT_URL_STS", sts.url().replace("//", "//user:SECRET@"));
        write("config", "[profile p]," + WEB);
        assertRefused("the role web cannot be assumed at " + sts.url() + ": " + message);
    }

    @Test
    void anStsThatWasDownIsAskedAgainWhenTheFallbackIsRefused() throws Exception {
        setWebIdentity();
        sts.fixed = new MockSts.Answer(503, "starting");
        Credentials credentials = resolve();
        assertThat(credentials.key()).isEqualTo(AccessKey.ANY);
        sts.fixed = null;
        try (ClientLoop loop = new ClientLoop();
                BlockingClient client =
                        new BlockingClient(
                                loop, new Endpoint("mock", URI.create(sts.url())), credentials)) {
            assertThat(client.call("ListTables", new byte[0]).message()).startsWith("SESSION");
        }
    }

    @Test
    void aSessionIsRenewedWithTheNewTokenWhileSigningGoesOn() throws IOException {
        setWebIdentity();
        Credentials credentials = resolve();
        Files.writeString(home.resolve("token"), "ROTATED");
        sts.mayAnswer = new CompletableFuture<>();
        Instant due = Instant.now().plusSeconds(3_301);
        ByteBuf request = Unpooled.buffer();

        new RequestSigner(credentials, "host", () -> due).write("Scan", new byte[0], 0, request);

        assertThat(request.toString(UTF_8)).contains("Credential=SESSION1/");
        sts.mayAnswer.complete(true);
        await().until(() -> credentials.key().id().equals("SESSION2"));
        assertThat(sts.requests.getLast()).endsWith("WebIdentityToken=ROTATED");
    }

    /**
     * The SDK would fail on these settings if it read them. One defaults mode asks a metadata
     * service.
     */
    @Test
    void theSdkDiscoversNothingAndPrintsNothing() throws Exception {
        write("config", "[default],  role_arn=web,  web_identity_token_file=~/token");
        environment.put("AWS_DEFAULTS_MODE", "unknown");
        environment.put("AWS_MAX_ATTEMPTS", "");
        environment.put("AWS_RETRY_MODE", "unknown");
        environment.put("AWS_USE_FIPS_ENDPOINT", "true");
        environment.put("AWS_USE_DUALSTACK_ENDPOINT", "true");
        assertThat(runProgram()).isEqualTo("stator: " + REFUSED + ": SESSION2");
    }

    @Test
    void aCommandWithoutProfilesLoadsNoSdkAndExplainsItsKey() throws Exception {
        assertThat(runProgram()).hasLineCount(1).contains("signed with the key 'any', since");
        assertThat(home.resolve("classes"))
                .content()
                .contains("io.netty.")
                .doesNotContain("software.amazon.", "org.slf4j.", "ImportCommand");
    }

    private String runProgram() throws Exception {
        ProcessBuilder builder =
                new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Xlog:class+load:file=classes",
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Main.class.getName(),
                        "admin",
                        "tables",
                        "--endpoint=" + sts.url());
        builder.environment().clear();
        builder.environment().putAll(environment);
        Process process = builder.directory(home.toFile()).redirectErrorStream(true).start();
        String printed = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(printed).isEqualTo(ToolsCommand.FAILED);
        return printed.strip();
    }
}
