package dev.stator.server.roles.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.profiles.ProfileFile;

class RoleProfileTest {
    private static final String PROFILES =
            """
            [profile keys]
            aws_access_key_id = a
            [profile web]
            role_arn = r
            web_identity_token_file = f
            region = us-east-1
            [profile role]
            role_arn = r
            source_profile = keys
            [profile regional]
            role_arn = r
            source_profile = regional
            region = us-east-1
            [profile chained]
            role_arn = r
            source_profile = web
            region = us-east-1
            """;

    @ParameterizedTest
    @CsvSource({"keys,", "absent,", "regional,", "web,web", "role,role", "chained,web"})
    void aProfileThatWouldCallAmazonIsRefused(String name, String culprit) {
        RoleProfile profile =
                new RoleProfile(
                        ProfileFile.builder()
                                .content(PROFILES)
                                .type(ProfileFile.Type.CONFIGURATION)
                                .build(),
                        name);
        profile.refuseWithoutRegion(() -> true);

        Throwable refusal = catchThrowable(() -> profile.refuseWithoutRegion(() -> false));
        if (culprit == null) {
            assertThat(refusal).isNull();
        } else {
            assertThat(refusal).hasMessageContainingAll("'" + culprit + "'", "AWS_REGION");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "endpoint_url = u, true",
        "services = tokens, true",
        "services = objects, false",
        "region = r, false"
    })
    void anEndpointThatTheSdkWouldIgnoreIsRefused(String setting, boolean isRefused) {
        String profiles =
                """
                [services tokens]
                sts =
                  endpoint_url = u
                [services objects]
                s3 =
                  endpoint_url = u
                [profile keys]
                endpoint_url = u
                [profile outer]
                role_arn = r
                source_profile = inner
                [profile inner]
                role_arn = r
                source_profile = keys
                """;
        ProfileFile file =
                ProfileFile.builder()
                        .content(profiles + setting)
                        .type(ProfileFile.Type.CONFIGURATION)
                        .build();
        new RoleProfile(file, "keys").refuseIgnoredEndpoint();
        assertThat(new RoleProfile(file, "inner").hasEndpoint()).isEqualTo(isRefused);
        Throwable refusal = catchThrowable(new RoleProfile(file, "outer")::refuseIgnoredEndpoint);
        assertThat(String.valueOf(refusal).contains("set AWS_ENDPOINT_URL_STS"))
                .isEqualTo(isRefused);
    }
}
