package dev.stator.server.security.sts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.api.catalogue.Operation;
import dev.stator.model.policy.Principal;
import dev.stator.server.config.CredentialsFile;
import dev.stator.server.config.Identities;
import dev.stator.server.security.signature.CredentialStore.AccessKey;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoleChainTest {
    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
    private static final String ROLES = "arn:aws:iam::123456789012:role/";
    private static final String TAGS =
            "&Tags.member.1.Key=Tenant&Tags.member.1.Value=t1&Tags.member.2.Key=job&Tags.member.2.Value=j&TransitiveTagKeys.member.1=tenant";
    private static final String FILE =
            """
            credentials:
              - {accessKeyId: ada, secretAccessKey: s, sessionToken: t, expires: "2030-01-01T02:00:00Z"}
            sessionKeys: {current: %s}
            iamRoles:
              - {name: first, users: [ada], sessionTags: [job, tenant], policies: []}
              - {name: second, path: /a/b/, roles: [first], sessionTags: [tenant], maxSessionDuration: 7200, policies: []}
              - {name: third, roles: [second, third], sessionTags: [tenant, job], policies: []}
              - {name: untagged, roles: [first], policies: []}
              - {name: second, account: "222222222222", roles: [first], policies: []}
            """
                    .formatted("a1".repeat(32));

    private final Path file;
    private Identities identities;
    private Instant now = NOW;

    RoleChainTest(@TempDir Path directory) throws IOException {
        file = directory.resolve("credentials.yaml");
        identities = read(FILE);
    }

    private Identities read(String text) throws IOException {
        return CredentialsFile.read(Files.writeString(file, text));
    }

    private Sessions sessions() {
        return new Sessions(identities);
    }

    private TokenService.StsResult ask(Principal caller, String role, String more) {
        String arn = role.startsWith("arn:") ? role : ROLES + role;
        return new TokenService(this::sessions)
                .assumeRole(
                        caller,
                        (_, _) -> null,
                        new StsForm("RoleSessionName=s1&RoleArn=" + arn + more)
                                .roleRequest(Operation.ASSUME_ROLE),
                        now);
    }

    private static String member(TokenService.StsResult result, String name) {
        return result.members().split("</?" + name + ">", -1)[1];
    }

    private Optional<Principal> find(TokenService.StsResult result) {
        return sessions()
                .find(member(result, "AccessKeyId"), member(result, "SessionToken"))
                .map(AccessKey::declared);
    }

    private Principal assume(Principal caller, String role, String more) {
        return find(ask(caller, role, more)).orElseThrow();
    }

    private Principal first(String more) {
        return assume(identities.keys().getFirst().principal(), "first", more);
    }

    @Test
    void aSessionAssumesOnlyTheRolesOfItsAccountThatListItsOwn() {
        Principal first = first("");
        Principal second = assume(first, "a/b/second", "");

        assertThat(second.arn()).isEqualTo("arn:aws:sts::123456789012:assumed-role/second/s1");
        assertThat(second.iamArn()).isEqualTo(ROLES + "a/b/second");
        assertThat(
                        sessions()
                                .principalOf(second.arn(), "s1", "", "", Map.of())
                                .map(Principal::iamArn))
                .contains(second.iamArn());
        for (String role :
                Set.of("first", "second", "third", "arn:aws:iam::222222222222:role/second")) {
            assertThatThrownBy(() -> ask(first, role, "")).hasMessageContaining("not authorized");
        }
        assertThatThrownBy(
                        () -> ask(Principal.user("123456789012", "first", false), "untagged", ""))
                .hasMessageContaining("not authorized");
    }

    @Test
    void aRolesNameIsUniqueWhateverItsPath() {
        assertThatThrownBy(() -> read(FILE.replace("name: untagged", "name: second")))
                .hasMessageContaining("is given twice");
    }

    @Test
    void aSessionPolicyMustAllowItAndADenyStopsIt() throws IOException {
        String policy = "{\"Statement\":{\"Effect\":\"%s\",\"Action\":\"%s\",\"Resource\":\"*\"}}";
        Principal narrow =
                first(
                        "&Policy="
                                + URLEncoder.encode(
                                        policy.formatted("Allow", "dynamodb:*"), UTF_8));
        Principal wide =
                first(
                        "&Policy="
                                + URLEncoder.encode(
                                        policy.formatted("Allow", "sts:AssumeRole"), UTF_8));

        assertThatThrownBy(() -> ask(narrow, "untagged", ""))
                .hasMessageContaining("no session policy allows");
        assertThat(assume(wide, "untagged", "").name()).isEqualTo("untagged");
        identities =
                read(
                        FILE.replace(
                                "policies: []",
                                "policies: [" + policy.formatted("Deny", "sts:TagSession") + "]"));
        assertThatThrownBy(() -> ask(first(TAGS), "a/b/second", ""))
                .hasMessageContaining("explicit deny");
    }

    @Test
    void onlyTransitiveTagsAreInheritedAndNoneOfThemChanges() {
        Principal second = assume(first(TAGS), "a/b/second", "");

        assertThat(second.tags()).isEqualTo(Map.of("Tenant", "t1"));
        assertThat(assume(second, "third", "&Tags.member.1.Key=job&Tags.member.1.Value=k").tags())
                .isEqualTo(Map.of("Tenant", "t1", "job", "k"));
        assertThatThrownBy(() ->
                        ask(second, "third", "&Tags.member.1.Key=TENANT&Tags.member.1.Value=t2"))
                .hasMessageContaining("conflicts with a transitive tag key");
        assertThatThrownBy(() -> ask(first(TAGS), "untagged", ""))
                .hasMessageContaining("sts:TagSession");
    }

    @Test
    void aChainIsBoundedInTimeAndLength() {
        assertThatThrownBy(() -> ask(first(""), "a/b/second", "&DurationSeconds=3601"))
                .hasMessageContaining("1 hour session limit");
        Principal session = assume(first(""), "a/b/second", "");
        for (int length = 3; length < 8; length++) {
            now = now.plusSeconds(1_000);
            session = assume(session, "third", "");
        }
        TokenService.StsResult last = ask(session, "third", "");

        assertThat(member(last, "Expiration"))
                .as("the end of the user's key")
                .isEqualTo("2030-01-01T02:00:00Z");
        assertThatThrownBy(() -> ask(find(last).orElseThrow(), "third", ""))
                .hasMessageContaining("at most 8 roles");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    name: first,     | name: first, revokeSessionsBefore: 2030-01-01T00:00:01Z, | false
                    name: first,     | name: first, revokeSessionsBefore: 2030-01-01T00:00:00Z, | true
                    name: first,     | name: other,                                             | false
                    users: [ada]     | users: []                                                | false
                    accessKeyId: ada | accessKeyId: bob                                         | false
                    [job, tenant]    | [tenant]                                                 | false
                    roles: [first]   | roles: []                                                | false
                    """)
    void aChainedSessionEndsWithEachBeforeIt(String from, String to, boolean goesOn)
            throws IOException {
        Principal first = first(TAGS);
        now = NOW.plusSeconds(60);
        TokenService.StsResult third = ask(assume(first, "a/b/second", ""), "third", "");
        identities = read(FILE.replace(from, to));

        assertThat(find(third).isPresent()).isEqualTo(goesOn);
    }

    /** Feature level 10 has issued this token. */
    @Test
    void aSessionWithoutNewFeaturesHasTheFormOfOlderNodes() {
        String id = "ASIA123456789012E886CBD146ABE7AE";
        String token =
                "ACRhcm46YXdzOmlhbTo6MTIzNDU2Nzg5MDEyOnJvbGUvZmlyc3QAAnMxAAAAA2FkYQAAAaLParBwAAABos+hnUgAAAADam9iAAFqAAZUZW5hbnQAAnQxwHt4VFCrmenQAAO+qBaAESzst4blxqUBGyCunmqV/9M";
        Principal old = sessions().find(id, token).map(AccessKey::declared).orElseThrow();
        String grant = Objects.requireNonNull(old.session()).grant();

        assertThat(old.tags()).isEqualTo(Map.of("Tenant", "t1", "job", "j"));
        assertThat(SessionGrant.decode(grant).encode(0)).isEqualTo(grant);
        assertThat(SessionGrant.formatOf(Objects.requireNonNull(first(TAGS).session()).grant()))
                .isEqualTo("1");
    }
}
