package dev.stator.server.security.sts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jose.util.Base64URL;
import dev.stator.api.catalogue.Operation;
import dev.stator.model.policy.Policy;
import dev.stator.model.policy.Principal;
import dev.stator.server.config.ConfigException;
import dev.stator.server.config.CredentialsFile;
import dev.stator.server.config.Identities;
import dev.stator.server.network.inbound.Headers;
import dev.stator.server.security.signature.CallerIdentity;
import dev.stator.server.security.signature.CredentialStore;
import dev.stator.server.security.signature.CredentialStore.AccessKey;
import dev.stator.server.security.signature.SigV4Verifier;
import dev.stator.server.security.signature.SignedMessage;
import dev.stator.server.security.signature.TestSigner;
import dev.stator.server.security.sts.StsForm.RoleRequest;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class TokenServiceTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
    private static final String ROLE = "arn:aws:iam::123456789012:role/app";
    private static final String KEY = "a1".repeat(32);
    private static final String NEXT_KEY = "b2".repeat(32);
    private static final String CLAIMS =
            "{'iss':'https://k8s.test','aud':['stator'],'sub':'shop:orders','exp':4000000000}";
    private static final String FILE =
            """
            credentials:
              - {accessKeyId: A1, secretAccessKey: s, user: ada, operator: true}
              - {accessKeyId: bob, secretAccessKey: s}
              - {accessKeyId: A2, secretAccessKey: s, user: ada, account: "222222222222"}
              - {accessKeyId: brief, secretAccessKey: s, sessionToken: t, expires: "2030-01-01T00:05:00Z"}
              - accessKeyId: denied
                secretAccessKey: s
                policies: [{Version: "2012-10-17", Statement: {Effect: Deny, Action: "sts:*", Resource: "*"}}]
              - accessKeyId: careful
                secretAccessKey: s
                policies:
                  - Version: "2012-10-17"
                    Statement: {Effect: Deny, Action: "sts:TagSession", Resource: "*", Condition: {StringEquals: {"aws:RequestTag/Tenant": vip}}}
            sessionKeys: {current: %s}
            issuers:
              - {issuer: "https://k8s.test", audience: stator, keysFile: keys.json}
              - {issuer: "https://other.test", audience: stator, keysFile: keys.json}
            iamRoles:
              - name: app
                tags: {team: shop}
                policies: []
                users: [ada, brief, denied, careful, app]
                issuer: https://k8s.test
                subjects: ["shop:*", exact]
                sessionTags: [Tenant]
                maxSessionDuration: 7200
            """
                    .formatted(KEY);

    private final RSAKey rsa = new RSAKeyGenerator(2048).keyID("r").generate();
    private final ECKey ec = new ECKeyGenerator(Curve.P_256).keyID("e").generate();
    private final Path file;
    private Identities identities;
    private final TokenService service;

    TokenServiceTest(@TempDir Path directory) throws IOException, JOSEException {
        file = directory.resolve("credentials.yaml");
        Files.writeString(directory.resolve("keys.json"), new JWKSet(List.of(rsa, ec)).toString());
        Files.writeString(
                directory.resolve("secret.json"), "{\"keys\":[{\"kty\":\"oct\",\"k\":\"AAAA\"}]}");
        Files.writeString(
                directory.resolve("other.json"),
                new JWKSet(new RSAKey.Builder(rsa).keyUse(KeyUse.ENCRYPTION).build()).toString());
        identities = read(FILE);
        service = new TokenService(() -> sessionsOf(identities));
    }

    @BeforeEach
    void reset() throws IOException {
        identities = read(FILE);
    }

    private Identities read(String text) throws IOException {
        return CredentialsFile.read(Files.writeString(file, text));
    }

    /** Each call stands for another router. */
    private static Sessions sessionsOf(Identities read) {
        return new Sessions(read);
    }

    private record Temporary(String id, String secret, String token, String expiration) {
        static Temporary of(TokenService.StsResult result) {
            List<String> texts =
                    List.of("AccessKeyId", "SecretAccessKey", "SessionToken", "Expiration").stream()
                            .map(name -> result.members().split("</?" + name + ">", -1)[1])
                            .toList();
            assertThat(result.toString()).doesNotContain(texts.get(1), texts.get(2));
            return new Temporary(texts.get(0), texts.get(1), texts.get(2), texts.get(3));
        }
    }

    private static RoleRequest asking(String policy, Map<String, String> tags, int seconds) {
        return new RoleRequest(ROLE, "s1", policy, tags, Set.of(), Optional.of(seconds), 0);
    }

    private Temporary assume(String accessKeyId, RoleRequest asked) {
        Principal user =
                identities.keys().stream()
                        .filter(key -> key.accessKeyId().equals(accessKeyId))
                        .findFirst()
                        .orElseThrow()
                        .principal();
        return Temporary.of(service.assumeRole(user, (_, _) -> null, asked, NOW));
    }

    private Temporary assume(String accessKeyId) {
        return assume(accessKeyId, asking("", Map.of(), 900));
    }

    private Temporary assumeWith(String webToken) {
        try {
            return Temporary.of(
                    new TokenService(() -> sessionsOf(identities))
                            .assumeRoleWithWebIdentity(
                                    webToken,
                                    "10.0.0.1",
                                    asking("", Map.of(), 900),
                                    NOW,
                                    Runnable::run)
                            .join());
        } catch (CompletionException e) {
            throw (RuntimeException) Objects.requireNonNull(e.getCause());
        }
    }

    private Optional<AccessKey> find(Temporary session) {
        return sessionsOf(identities).find(session.id, session.token);
    }

    private Principal principalOf(Temporary session) {
        return Objects.requireNonNull(find(session).orElseThrow().declared());
    }

    @Test
    void theWarningsOfSessionPoliciesAreLoggedOnceOnOneShortLineAndAtABoundedRate() {
        String policy =
                "{\"Statement\":{\"Effect\":\"Deny\",\"Action\":\"*\",\"Resource\":\"*\",\"Condition\":{\"Bool\":{\"KEY\":true}}}}";
        TokenService own = new TokenService(() -> sessionsOf(identities));
        Principal ada = identities.keys().getFirst().principal();
        Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        List<String> lines = new CopyOnWriteArrayList<>();
        AppenderBase<ILoggingEvent> log =
                new AppenderBase<>() {
                    @Override
                    protected void append(ILoggingEvent event) {
                        if (event.getFormattedMessage().contains("aws:Lacking")) {
                            lines.add(event.getFormattedMessage());
                        }
                    }
                };
        log.start();
        root.addAppender(log);
        try {
            for (int i = 0; i < 600; i++) {
                String key = "aws:Lacking" + i / 2 + "\\n" + "x".repeat(1_500);
                own.assumeRole(
                        ada,
                        (_, _) -> null,
                        asking(policy.replace("KEY", key), Map.of(), 900),
                        NOW);
            }
        } finally {
            root.detachAppender(log);
        }

        assertThat(lines)
                .hasSizeBetween(100, 200)
                .doesNotHaveDuplicates()
                .allMatch(line -> line.matches("[ -~]{1,1010}"));
        assertThat(lines.getFirst()).contains(ROLE, "'aws:Lacking0?x");
    }

    @Test
    void aPrincipalThatTheCredentialsLackIsWarnedOf() {
        String iam = "arn:aws:iam::123456789012:";
        String sts = "arn:aws:sts::123456789012:assumed-role/";
        List<String> named =
                List.of(
                        "*",
                        "123456789012",
                        iam + "user/ada",
                        ROLE,
                        sts + "app/s1",
                        iam + "user/A1",
                        iam + "role/path/app",
                        sts + "other/s1");
        Policy policy =
                Policy.of(
                        "p",
                        Policy.Kind.RESOURCE,
                        Map.of(
                                "Statement",
                                Map.of(
                                        "Effect",
                                        "Deny",
                                        "Principal",
                                        Map.of("AWS", named),
                                        "Action",
                                        "*",
                                        "Resource",
                                        "*")));

        assertThat(identities.warningsOf(policy))
                .map(line -> line.substring(line.lastIndexOf(' ') + 1))
                .isEqualTo(named.subList(5, 8));
    }

    private static String signed(String claims, JWSHeader.Builder header, JWSSigner signer)
            throws JOSEException {
        JWSObject token = new JWSObject(header.build(), new Payload(claims.replace('\'', '"')));
        token.sign(signer);
        return token.serialize();
    }

    private String webToken(String claims) throws JOSEException {
        return signed(
                claims,
                new JWSHeader.Builder(JWSAlgorithm.RS256).keyID("r"),
                new RSASSASigner(rsa));
    }

    @Test
    void aSessionHoldsOnEveryRouterWithItsRolesRightsOnly() {
        Temporary session = assume("A1", asking("", Map.of("tenant", "t1"), 7200));

        AccessKey key = find(session).orElseThrow();
        assertThat(key.secret()).isEqualTo(session.secret);
        assertThat(key.session().orElseThrow().expires()).contains(NOW.plusSeconds(7200));
        assertThat(session.token).doesNotContain(session.secret);
        Principal principal = principalOf(session);
        assertThat(principal.arn()).isEqualTo("arn:aws:sts::123456789012:assumed-role/app/s1");
        assertThat(principal.tags()).isEqualTo(Map.of("team", "shop", "tenant", "t1"));
        assertThat(principal.policies()).isEmpty();
        assertThat(principal.isOperator()).isFalse();
    }

    @Test
    void aSessionExpires() {
        Temporary session = assume("A1");
        assertThat(verifiedAt(session, NOW.plusSeconds(899)).accessKeyId()).isEqualTo(session.id);
        assertThatThrownBy(() -> verifiedAt(session, NOW.plusSeconds(900)))
                .hasMessageEndingWith("is expired");
    }

    private CallerIdentity verifiedAt(Temporary session, Instant time) {
        CredentialStore store =
                new CredentialStore() {
                    @Override
                    public Optional<AccessKey> find(String accessKeyId) {
                        return Optional.empty();
                    }

                    @Override
                    public Optional<AccessKey> findSession(String accessKeyId, String token) {
                        return sessionsOf(identities).find(accessKeyId, token);
                    }
                };
        TestSigner.Signing signing =
                new TestSigner.Signing(
                        session.id, session.secret, "20300101T001500Z", "r/dynamodb/aws4_request");
        HttpHeaders headers =
                new DefaultHttpHeaders()
                        .add("host", "h")
                        .add("x-amz-target", "t")
                        .add("x-amz-date", signing.date())
                        .add("x-amz-security-token", session.token)
                        .add(
                                "authorization",
                                TestSigner.authorization("h", "t", new byte[0], signing));
        return SigV4Verifier.strict(
                        new SigV4Verifier.StrictConfig(
                                store, "dynamodb", Optional.empty(), () -> time))
                .verify(new SignedMessage("POST", "/", Headers.of(headers), new byte[0], 0, 0));
    }

    @Test
    void aTokenThatIsChangedOrOfAnotherKeyIsInvalid() {
        Temporary session = assume("A1");
        Sessions router = sessionsOf(identities);
        for (int i = 0; i < session.token.length(); i++) {
            char[] token = session.token.toCharArray();
            token[i] = token[i] == 'A' ? 'B' : 'A';
            assertThat(router.find(session.id, new String(token))).isEmpty();
            assertThat(router.find(session.id, session.token.substring(0, i))).isEmpty();
        }
        assertThat(router.find(assume("A1").id, session.token)).isEmpty();
        assertThat(router.accountOf(session.id)).contains("123456789012");
        assertThat(router.accountOf(session.id.replace("123456789012", "222222222222"))).isEmpty();
    }

    @Test
    void sessionsLastThroughARotationOfTheKey() throws IOException {
        Temporary before = assume("A1");
        identities = read(FILE.replace(KEY, NEXT_KEY + ", accepted: [" + KEY + "]"));
        Temporary after = assume("A1");
        assertThat(find(before).orElseThrow().secret()).isEqualTo(before.secret);

        identities = read(FILE.replace(KEY, NEXT_KEY));
        assertThat(find(before)).isEmpty();
        assertThat(find(after)).isPresent();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    name: app          | name: other                                              | false | false
                    name: app          | name: app\\n    account: '222222222222'                  | false | false
                    maxSessionDuration: 7200 | revokeSessionsBefore: 2030-01-01T00:00:01Z         | false | false
                    [ada,              | [bob,                                                    | false | true
                    user: ada, operator | user: eve, operator                                     | false | true
                    [Tenant]           | []                                                       | false | true
                    shop:*             | shop:x*                                                  | true  | false
                    issuer: https://k8s | issuer: https://other                                   | true  | false
                    team: shop         | team: other                                              | true  | true
                    """)
    void aSessionEndsWhenItsRoleWouldNotGrantItAgain(
            String from, String to, boolean userGoesOn, boolean subjectGoesOn) throws Exception {
        Temporary ofUser = assume("A1", asking("", Map.of("Tenant", "t1"), 900));
        Temporary ofSubject = assumeWith(webToken(CLAIMS));
        identities = read(FILE.replace(from, to.translateEscapes()));

        assertThat(find(ofUser).isPresent()).isEqualTo(userGoesOn);
        assertThat(find(ofSubject).isPresent()).isEqualTo(subjectGoesOn);
    }

    @Test
    void onlyTheNamedUsersOfItsAccountAssumeARole() {
        for (String key : List.of("bob", "A2")) {
            assertThatThrownBy(() -> assume(key))
                    .hasMessageEndingWith(
                            "is not authorized to perform: sts:AssumeRole on resource: " + ROLE);
        }
        assertThatThrownBy(() -> assume("denied"))
                .hasMessageEndingWith("explicit deny in an identity-based policy");
    }

    @Test
    void aSessionAssumesNoRoleEvenIfAUserHasItsRolesName() throws IOException {
        identities = read(FILE.replace("accessKeyId: bob", "accessKeyId: app"));
        Principal session = principalOf(assume("A1"));

        assertThatThrownBy(() ->
                        service.assumeRole(session, (_, _) -> null, asking("", Map.of(), 900), NOW))
                .hasMessageContaining("a session cannot assume a role");
    }

    @Test
    void aCallerSetsOnlyTheTagsThatTheRoleAndItsOwnPoliciesAllow() {
        for (String tag : List.of("team", "TEAM", "admin")) {
            assertThatThrownBy(() -> assume("A1", asking("", Map.of(tag, "x"), 900)))
                    .hasMessageContaining("sts:TagSession");
        }
        assertThat(find(assume("careful", asking("", Map.of("tenant", "t1"), 900)))).isPresent();
        assertThatThrownBy(() -> assume("careful", asking("", Map.of("tenant", "vip"), 900)))
                .hasMessageContaining("sts:TagSession")
                .hasMessageContaining("explicit deny");
    }

    @Test
    void aSessionIsNoLongerThanItsRoleAndItsUsersKeyAllow() {
        assertThatThrownBy(() -> assume("A1", asking("", Map.of(), 7201)))
                .hasMessageContaining("MaxSessionDuration");
        assertThatThrownBy(() -> assume("A1", asking("", Map.of(), 899)))
                .hasMessageContaining("at least 900");
        assertThat(assume("brief").expiration).isEqualTo("2030-01-01T00:05:00Z");
    }

    @Test
    void theLargestPolicyFitsAHeaderAndMoreIsRefused() {
        String form =
                "{\"Version\":\"2012-10-17\",\"Statement\":{\"Effect\":\"Allow\",\"Action\":\"*\",\"Resource\":\"*\",\"Condition\":{\"StringEquals\":{\"aws:userid\":\"%s\"}}}}";
        String policy = form.formatted("ÿ".repeat(2050 - form.length()));
        assertThat(assume("A1", asking(policy, Map.of("tenant", "語".repeat(256)), 900)).token)
                .hasSizeLessThan(7_300);

        Map<String, String> tags = new HashMap<>();
        IntStream.range(0, 6).forEach(i -> tags.put("t" + i, "x".repeat(256)));
        SessionGrant grant =
                new SessionGrant(
                        ROLE,
                        "s1",
                        new SessionGrant.User("ada"),
                        NOW,
                        NOW,
                        policy,
                        new SessionTags(tags, Set.of()));
        assertThatThrownBy(() ->
                        sessionsOf(identities)
                                .issue(
                                        Objects.requireNonNull(
                                                identities.roles().byArn().get(ROLE)),
                                        grant,
                                        0))
                .isInstanceOfSatisfying(
                        StsException.class,
                        it -> assertThat(it.code()).isEqualTo("PackedPolicyTooLarge"));
    }

    @Test
    void aWebTokenGivesItsClaimsToPolicies() throws JOSEException {
        String ofEc =
                signed(
                        CLAIMS,
                        new JWSHeader.Builder(JWSAlgorithm.ES256).keyID("e"),
                        new ECDSASigner(ec));
        for (String token : List.of(webToken(CLAIMS), ofEc)) {
            assertThat(Objects.requireNonNull(principalOf(assumeWith(token)).session()).claims())
                    .isEqualTo(
                            Map.of(
                                    "k8s.test:sub",
                                    "shop:orders",
                                    "k8s.test:aud",
                                    "stator",
                                    "aws:TokenIssueTime",
                                    NOW.toString()));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    k8s.test          | evil.test        | does not name the token's issuer
                    'iss'             | 'x'              | does not name the token's issuer
                    k8s.test          | other.test       | Not authorized
                    shop:orders       | exactly          | Not authorized
                    shop:orders       | ada              | Not authorized
                    ['stator']        | ['other']        | aud
                    'aud'             | 'x'              | aud
                    'sub'             | 'x'              | needs an 'exp', and a 'sub'
                    'exp'             | 'x'              | needs an 'exp'
                    4000000000        | null             | needs an 'exp'
                    4000000000        | 'never'          | not a signed JSON Web Token
                    'aud':['stator']  | 'azp':'stator'   | aud
                    'exp'             | 'https://aws.amazon.com/roles':['r'],'exp' | roles claim
                    'exp'             | 'https://aws.amazon.com/roles':'r','exp' | roles claim
                    4000000000        | 1000000000       | is expired
                    'exp'             | 'nbf':3999999999,'exp' | before use time
                    """)
    void aWebTokenWithAWrongClaimIsRefused(String from, String to, String message)
            throws JOSEException {
        String token = webToken(CLAIMS.replace(from, to));
        assertThatThrownBy(() -> assumeWith(token)).hasMessageContaining(message);
    }

    @Test
    void aWebTokenThatItsIssuerHasNotSignedIsInvalid() throws JOSEException {
        ECKey own = new ECKeyGenerator(Curve.P_256).keyID("e").generate();
        String[] parts = webToken(CLAIMS).split("\\.", -1);
        String zeros = Base64.getUrlEncoder().withoutPadding().encodeToString(new byte[64]);
        for (String token :
                List.of(
                        Base64URL.encode("{\"alg\":\"none\"}") + "." + parts[1] + ".",
                        Base64URL.encode("{\"alg\":\"None\",\"kid\":\"r\"}")
                                + "."
                                + parts[1]
                                + ".AA",
                        Base64URL.encode("{\"alg\":\"ES256\",\"kid\":\"e\"}")
                                + "."
                                + parts[1]
                                + "."
                                + zeros,
                        Base64URL.encode("null") + "." + parts[1] + ".AA",
                        parts[0]
                                + "."
                                + Base64URL.encode("[".repeat(14_000).getBytes(UTF_8))
                                + ".AA",
                        parts[0]
                                + "."
                                + Base64URL.encode(
                                        CLAIMS.replace("orders", "other").replace('\'', '"'))
                                + "."
                                + parts[2],
                        signed(
                                CLAIMS,
                                new JWSHeader.Builder(JWSAlgorithm.HS256).keyID("r"),
                                new MACSigner(rsa.toPublicKey().getEncoded())),
                        signed(
                                CLAIMS,
                                new JWSHeader.Builder(JWSAlgorithm.ES256)
                                        .keyID("e")
                                        .jwk(own.toPublicJWK()),
                                new ECDSASigner(own)),
                        signed(
                                CLAIMS,
                                new JWSHeader.Builder(JWSAlgorithm.RS256),
                                new RSASSASigner(rsa)),
                        "text")) {
            assertThatThrownBy(() -> assumeWith(token))
                    .isInstanceOfSatisfying(
                            StsException.class,
                            it -> assertThat(it.code()).isEqualTo("InvalidIdentityToken"));
        }
    }

    @Test
    void accessTokensAndFiveMinutesOfSkewAreAccepted() throws JOSEException {
        for (String type : List.of("JWT", "at+jwt", "application/at+JWT", "JOSE")) {
            assertThat(find(assumeWith(tokenOfType(type)))).isPresent();
        }
        assertThatThrownBy(() -> assumeWith(tokenOfType("logout+jwt")))
                .hasMessageContaining("'typ'");
        long now = Instant.now().getEpochSecond();
        String skewed =
                (now - 120)
                        + ",'nbf':"
                        + (now + 120)
                        + ",'https://aws.amazon.com/roles':['"
                        + ROLE
                        + "']";
        assertThat(find(assumeWith(webToken(CLAIMS.replace("4000000000", skewed))))).isPresent();
        String late = webToken(CLAIMS.replace("4000000000", Long.toString(now - 310)));
        assertThatThrownBy(() -> assumeWith(late)).hasMessageContaining("is expired");
    }

    private String tokenOfType(String type) throws JOSEException {
        return signed(
                CLAIMS,
                new JWSHeader.Builder(JWSAlgorithm.RS256).keyID("r").type(new JOSEObjectType(type)),
                new RSASSASigner(rsa));
    }

    @Test
    void aSessionKeepsItsOwnAudienceAndEndsWithIt() throws Exception {
        String ofWeb = webToken(CLAIMS.replace("'stator'", "'x','web'"));
        Temporary early = assumeWith(webToken(CLAIMS));
        identities = read(FILE.replace("audience: stator", "audience: 'stator,web'"));
        assertThatThrownBy(() -> assumeWith(ofWeb)).hasMessageContaining("audience");

        identities = read(FILE.replace("audience: stator", "audience: [stator, web]"));
        Temporary later = assumeWith(ofWeb);
        assertThat(List.of(early, later))
                .map(it ->
                        Objects.requireNonNull(principalOf(it).session())
                                .claims()
                                .get("k8s.test:aud"))
                .containsExactly("stator", "web");
        identities = read(FILE);
        assertThat(find(later)).isEmpty();
    }

    private String taggedToken(String claims) throws JOSEException {
        return webToken(
                CLAIMS.replace(
                        "{", "{" + claims.replace("@", "https://aws.amazon.com/tags") + ","));
    }

    @Test
    void aTokenSetsTheTagsThatItsRoleLists() throws Exception {
        for (String claims :
                List.of(
                        "'@':{'principal_tags':{'TENANT':['t1']},'transitive_tag_keys':['tenant']}",
                        "'@/principal_tags/TENANT':'t1','@/transitive_tag_keys':['tenant']")) {
            String token = taggedToken(claims);
            for (String users : List.of("#", "users:")) {
                identities = read(FILE.replace("users:", users));
                Temporary session = assumeWith(token);
                Principal principal = principalOf(session);
                assertThat(principal.tags()).isEqualTo(Map.of("team", "shop", "TENANT", "t1"));
                assertThat(
                                SessionGrant.decode(
                                                Objects.requireNonNull(principal.session()).grant())
                                        .tags()
                                        .transitiveKeys())
                        .containsExactly("tenant");

                identities = read(FILE.replace("sessionTags:", "#"));
                assertThat(find(session)).isEmpty();
            }
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    '@':{'principal_tags':{'tenant':['a'],'admin':['a']}}       | do not list the tag
                    '@/principal_tags/team':'a'                                 | do not list the tag
                    '@':{'principal_tags':{'tenant':['a','b']}}                 | exactly one value
                    '@':{'principal_tags':{'tenant':[1]}}                       | must have strings
                    '@':'{}'                                                    | must be JSON objects
                    '@':{'principalTags':{'tenant':['a']}}                      | may have only
                    '@/principal_tags/tenant':'*'                               | of the form
                    '@/principal_tags/tenant':'a','@/principal_tags/Tenant':'b' | twice
                    '@/principal_tags/tenant':'a','@/transitive_tag_keys':['x'] | must be included
                    """)
    void noTagOfATokenIsDropped(String claims, String message) throws Exception {
        identities = read(FILE.replace("users:", "#"));
        String token = taggedToken(claims);
        assertThatThrownBy(() -> assumeWith(token)).hasMessageContaining(message);
    }

    @Test
    void aTokenIsPaddedToItsMinimumSize() {
        for (int size : List.of(0, 190, 191, 192, 193, 1_000, 4_096)) {
            Temporary session = assume("A1", withTokenSize(size));
            assertThat(session.token).hasSizeBetween(size, Math.max(size, 190) + 12);
            assertThat(principalOf(session).name()).isEqualTo("app");
        }
        assertThatThrownBy(() -> withTokenSize(4_097)).hasMessageContaining("or equal to 4096");
        assertThatThrownBy(() -> withTokenSize(-1)).hasMessageContaining("or equal to 0");
    }

    private static RoleRequest withTokenSize(int size) {
        return new StsForm(
                        "RoleSessionName=s1&RoleArn=" + ROLE + "&MinimumSessionTokenSize=" + size)
                .roleRequest(Operation.ASSUME_ROLE);
    }

    @Test
    void oneAddressCannotUseUpTheRateOfUnsignedCalls() {
        UnsignedCallLimiter rate = new UnsignedCallLimiter(0);
        assertThat(IntStream.range(0, 5_000).filter(_ -> rate.admits("10.0.0.1", 0)).count())
                .isEqualTo(200);
        assertThat(IntStream.range(0, 5_000).filter(i -> rate.admits("10.0.1." + i, 0)).count())
                .isEqualTo(600);
        assertThat(
                        IntStream.range(0, 5_000)
                                .filter(_ -> rate.admits("10.0.0.1", 1_000_000_000))
                                .count())
                .isEqualTo(50);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    sessionKeys: {      | '#'                | iamRoles: need 'sessionKeys
                    current: a1         | current: b         | not a key of 64 hexadecimal digits
                    policies: []        | '#'                | iamRoles[0].policies: is missing
                    [Tenant]            | [TEAM]             | must not name a tag of the role
                    shop:*              | shop:*:x           | has a * before its end
                    issuer: https://k8s | issuer: https://k9 | must name one of 'issuers'
                    other.test          | k8s.test           | is given twice
                    7200                | 43201              | from 3600 to 43200
                    users:              | user:              | unknown key
                    keysFile: keys.json | keysUrl: http://k  | begins with https://
                    keys.json           | keys.json, keysUrl: https://k | contradicts keysUrl
                    keys.json           | keys.json, authority: a | needs keysUrl
                    keysFile: keys.json | keysUrl: https://k, authority: keys.json | no PEM certificate
                    , keysFile: keys.json | ''               | give it or keysUrl
                    audience: stator    | audience: []       | is empty
                    maxSessionDuration: 7200 | path: /a      | is not a path
                    keys.json           | secret.json        | has no EC key
                    keys.json           | other.json         | for signatures
                    keys.json           | credentials.yaml   | not a JSON Web Key Set
                    """)
    void aWrongDeclarationIsRefusedWithoutItsKey(String from, String to, String message) {
        assertThatThrownBy(() -> read(FILE.replace(from, to)))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(message)
                .hasMessageNotContaining("a1a1a1");
    }
}
