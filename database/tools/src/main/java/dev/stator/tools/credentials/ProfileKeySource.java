package dev.stator.tools.credentials;

import dev.stator.tools.client.AccessKey;
import dev.stator.tools.client.KeySource;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The key of a profile: that of its role, its own, or that of its credential_process (AWS SDKs and
 * Tools Reference Guide). The SDK's own provider is not used, because it asks metadata services,
 * and sends tokens to Amazon if no endpoint is named.
 *
 * @param isExplicit whether a flag names the profile; if not, the web identity in the environment
 *     stands in for a profile without a key
 * @param region the region that calls to STS are signed for
 * @param caBundle a PEM file of the certificates to trust for STS; null for Java's defaults
 */
public record ProfileKeySource(
        String name,
        boolean isExplicit,
        AwsEnvironment environment,
        String region,
        @Nullable Path caBundle)
        implements KeySource {
    /** The files do not state when a key expires, so they are reread periodically. */
    private static final int REREAD_SECONDS = 1;

    private static final int CHAIN_LENGTH_MAX = 16;

    @Override
    public CachedKey read() throws IOException, InterruptedException {
        return new Link(new ProfileFiles(environment), name, List.of()).read();
    }

    /** One profile in a chain of source profiles. */
    private final class Link {
        private final ProfileFiles files;
        private final String profile;

        /** The profiles from the chosen one to this one. */
        private final List<String> chain;

        Link(ProfileFiles files, String profile, List<String> before) {
            this.files = files;
            this.profile = profile;
            chain = new ArrayList<>(before);
            chain.add(profile);
        }

        CachedKey read() throws IOException, InterruptedException {
            Optional<String> conflict = files.conflictIn(profile);
            if (conflict.isPresent()) {
                throw failure("has two values of " + conflict.get() + ". Is a [title] missing?");
            }
            refuseUnsupported("sso_session");
            refuseUnsupported("sso_start_url");
            Optional<String> id = setting("aws_access_key_id");
            Optional<String> secret = setting("aws_secret_access_key");
            boolean hasKey = id.isPresent() && secret.isPresent();
            boolean isSource = chain.size() > 1;
            Optional<String> role = setting("role_arn");
            // A source's key precedes its role, so a profile can be its own source.
            if (role.isPresent() && !(isSource && hasKey)) {
                return assume(role.get());
            }
            if (hasKey) {
                return new CachedKey(
                        new AccessKey(
                                id.orElseThrow(),
                                secret.orElseThrow(),
                                setting("aws_session_token").orElse("")),
                        Instant.now().plusSeconds(REREAD_SECONDS));
            }
            Optional<String> command = setting("credential_process");
            if (command.isPresent()) {
                return new CredentialProcess(profile, command.get()).read();
            }
            if (id.isPresent() || secret.isPresent()) {
                throw failure("has only one of aws_access_key_id and aws_secret_access_key");
            }
            if (setting("web_identity_token_file").isPresent()) {
                throw failure("has web_identity_token_file and no role_arn");
            }
            boolean isKnown = profile.equals("default") || files.hasProfile(profile);
            Optional<String> tokenFile = environment.variable("AWS_WEB_IDENTITY_TOKEN_FILE");
            if (tokenFile.isPresent() && isKnown && !isExplicit && !isSource) {
                return assumeRoleOfEnvironment(tokenFile.get());
            }
            throw failure(
                    "has no access key and no credential_process in %s or %s%s"
                            .formatted(
                                    environment.credentialsFile(),
                                    environment.configFile(),
                                    isKnown
                                            ? ""
                                            : ": the first has no [%1$s], the second no [profile %1$s]"
                                                    .formatted(profile)));
        }

        private CachedKey assumeRoleOfEnvironment(String tokenFile)
                throws IOException, InterruptedException {
            String arn =
                    environment
                            .variable("AWS_ROLE_ARN")
                            .orElseThrow(() ->
                                    new IOException(
                                            "AWS_WEB_IDENTITY_TOKEN_FILE is set, and AWS_ROLE_ARN is not"));
            return new RoleSession(
                            sts(arn),
                            arn,
                            environment.variable("AWS_ROLE_SESSION_NAME").orElse(null),
                            null)
                    .byWebIdentity(environment.path(tokenFile));
        }

        private CachedKey assume(String arn) throws IOException, InterruptedException {
            refuseUnsupported("mfa_serial");
            if (chain.indexOf(profile) < chain.size() - 1) {
                throw failure("is in a cycle of source_profile: " + String.join(", ", chain));
            }
            if (chain.size() > CHAIN_LENGTH_MAX) {
                throw failure("is in a chain of more than " + CHAIN_LENGTH_MAX + " roles");
            }
            List<String> sources =
                    List.of("source_profile", "credential_source", "web_identity_token_file");
            if (sources.stream().filter(it -> setting(it).isPresent()).count() != 1) {
                throw failure(
                        "has role_arn, and needs exactly one of " + String.join(", ", sources));
            }
            if (!setting("credential_source")
                    .orElse("Environment")
                    .equalsIgnoreCase("Environment")) {
                throw unsupported("a credential_source other than Environment");
            }
            RoleSession session =
                    new RoleSession(
                            sts(arn),
                            arn,
                            setting("role_session_name").orElse(null),
                            durationSeconds());
            Optional<String> tokenFile = setting("web_identity_token_file");
            return tokenFile.isPresent()
                    ? session.byWebIdentity(environment.path(tokenFile.get()))
                    : session.byKey(sourceKey(), setting("external_id").orElse(null));
        }

        private AccessKey sourceKey() throws IOException, InterruptedException {
            Optional<String> source = setting("source_profile");
            if (source.isPresent()) {
                return new Link(files, source.get(), chain).read().key();
            }
            return environment
                    .key()
                    .orElseThrow(() ->
                            failure("has credential_source, and AWS_ACCESS_KEY_ID is not set"));
        }

        private @Nullable Integer durationSeconds() throws IOException {
            try {
                return setting("duration_seconds").map(Integer::valueOf).orElse(null);
            } catch (NumberFormatException _) {
                throw failure("has a duration_seconds that is no whole number");
            }
        }

        /** A source profile without an endpoint takes that of the profile that names it. */
        private StsEndpoint sts(String arn) throws IOException {
            Optional<String> url =
                    environment
                            .variable("AWS_ENDPOINT_URL_STS")
                            .or(() -> environment.variable("AWS_ENDPOINT_URL"));
            for (int i = chain.size() - 1; i >= 0 && url.isEmpty(); i--) {
                url = stsUrlOf(chain.get(i));
            }
            if (url.isEmpty()) {
                throw new IOException(
                        "no STS endpoint is named for the role %s: set AWS_ENDPOINT_URL_STS, or endpoint_url in profile %s"
                                .formatted(arn, profile));
            }
            return StsEndpoint.of(url.get(), environment, region, caBundle);
        }

        private Optional<String> stsUrlOf(String link) throws IOException {
            Optional<String> services = files.setting(link, "services");
            if (services.isPresent() && !files.hasServices(services.get())) {
                throw new IOException(
                        "profile %s names [services %s], which is not in %s"
                                .formatted(link, services.get(), environment.configFile()));
            }
            return services.flatMap(section -> files.serviceSetting(section, "sts.endpoint_url"))
                    .or(() -> files.setting(link, "endpoint_url"));
        }

        private Optional<String> setting(String setting) {
            return files.setting(profile, setting);
        }

        private void refuseUnsupported(String setting) throws IOException {
            if (setting(setting).isPresent()) {
                throw unsupported(setting);
            }
        }

        private IOException unsupported(String setting) {
            return failure(
                    ("has %s, which only the AWS tools can use: name another profile that has"
                                    + " 'credential_process = aws configure export-credentials --profile %s'")
                            .formatted(setting, profile));
        }

        private IOException failure(String what) {
            return new IOException("profile " + profile + " " + what);
        }
    }
}
