package dev.stator.server.roles.archive;

import dev.stator.server.config.Parsers;
import dev.stator.server.config.S3Access;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileLocation;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.DefaultAwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.auth.StsWebIdentityTokenFileCredentialsProvider;

/** The client of one S3 server. The first request builds it, which takes about a second. */
public final class S3Server {
    private static final Duration CALL_TIMEOUT = Duration.ofMinutes(2);

    /** The second attempt replaces a stale connection. The callers do all further retries. */
    private static final int ATTEMPTS_MAX = 2;

    private final Optional<URI> configured;
    private final S3Access access;
    private final Map<String, String> environment;
    private final Optional<AwsCredentialsProvider> credentials;
    private @Nullable S3Client client;

    public S3Server(Optional<URI> endpoint, S3Access access) {
        this(endpoint, access, System.getenv(), Optional.empty());
    }

    /**
     * @param credentials empty for those of the profile, or of the SDK's chain
     */
    public S3Server(
            Optional<URI> endpoint,
            S3Access access,
            Map<String, String> environment,
            Optional<AwsCredentialsProvider> credentials) {
        this.configured = endpoint;
        this.access = access;
        this.environment = environment;
        this.credentials = credentials;
    }

    synchronized S3Client client() {
        if (client == null) {
            client = connect();
        }
        return client;
    }

    /** Returns the server's address; empty for Amazon S3. */
    Optional<URI> endpoint() {
        return configured
                .or(() -> variable("AWS_ENDPOINT_URL_S3").map(Parsers::s3Endpoint))
                .or(() -> variable("AWS_ENDPOINT_URL").map(Parsers::s3Endpoint));
    }

    private S3Client connect() {
        Optional<String> regionOfProfile = regionOf(profiles());
        Optional<URI> endpoint = endpoint();
        SdkHttpClient http = UrlConnectionHttpClient.create(new S3Connections(environment));
        S3ClientBuilder builder = builder().httpClient(http);
        endpoint.ifPresent(
                uri -> builder.endpointOverride(uri).forcePathStyle(true).region(localRegion()));
        access.addressing()
                .ifPresent(style -> builder.forcePathStyle(style == S3Access.Addressing.PATH));
        access.region().or(() -> regionOfProfile).map(Region::of).ifPresent(builder::region);
        return builder.credentialsProvider(credentials.orElseGet(() -> credentialsBy(http)))
                .build();
    }

    /** Leaves out the checksums in trailers, which many stores other than Amazon's refuse. */
    private static S3ClientBuilder builder() {
        return S3Client.builder()
                .crossRegionAccessEnabled(true)
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .serviceConfiguration(
                        s3 -> s3.chunkedEncodingEnabled(false).expectContinueEnabled(false))
                .overrideConfiguration(calls ->
                        calls.apiCallTimeout(CALL_TIMEOUT)
                                .retryStrategy(
                                        AwsRetryStrategy.standardRetryStrategy().toBuilder()
                                                .maxAttempts(ATTEMPTS_MAX)
                                                .build()));
    }

    /**
     * Chooses the provider of credentials. A web identity is handled here, because the SDK's chain
     * would call STS without the CA and the proxy.
     */
    private AwsCredentialsProvider credentialsBy(SdkHttpClient http) {
        if (access.profile().isPresent()) {
            checkRoleOf(access.profile().get());
            return ProfileCredentialsProvider.create(access.profile().get());
        }
        if (SdkSystemSetting.AWS_ACCESS_KEY_ID.getStringValue().isEmpty()) {
            if (variable("AWS_WEB_IDENTITY_TOKEN_FILE").isPresent()
                    && variable("AWS_ROLE_ARN").isPresent()) {
                return StsWebIdentityTokenFileCredentialsProvider.builder()
                        .stsClient(
                                StsClient.builder().httpClient(http).region(localRegion()).build())
                        .build();
            }
            checkRoleOf(ProfileFileSystemSetting.AWS_PROFILE.getStringValueOrThrow());
        }
        return DefaultCredentialsProvider.builder().build();
    }

    private void checkRoleOf(String profile) {
        ProfileFile file = profiles();
        RoleProfile role = new RoleProfile(file, profile);
        String current = ProfileFileSystemSetting.AWS_PROFILE.getStringValueOrThrow();
        if (variable("AWS_ENDPOINT_URL_STS").or(() -> variable("AWS_ENDPOINT_URL")).isPresent()
                || new RoleProfile(file, current).hasEndpoint()) {
            role.refuseWithoutRegion(S3Server::sdkFindsRegion);
        } else {
            role.refuseIgnoredEndpoint();
        }
    }

    /** Reads the profiles. Every client of the SDK does so too, and its error names no file. */
    private static ProfileFile profiles() {
        try {
            return ProfileFile.defaultProfileFile();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "the AWS SDK for Java cannot read %s or %s (settings must not be indented): %s"
                            .formatted(
                                    ProfileFileLocation.configurationFilePath(),
                                    ProfileFileLocation.credentialsFilePath(),
                                    e.getMessage()));
        }
    }

    private static boolean sdkFindsRegion() {
        try {
            return new DefaultAwsRegionProviderChain().getRegion() != null;
        } catch (SdkClientException _) {
            return false;
        }
    }

    private Optional<String> regionOf(ProfileFile file) {
        return access.profile()
                .flatMap(file::profile)
                .flatMap(profile -> profile.property("region"));
    }

    private Optional<String> variable(String name) {
        return Optional.ofNullable(environment.get(name)).filter(text -> !text.isBlank());
    }

    /** Returns the environment's region, without asking the metadata service. */
    private static Region localRegion() {
        try {
            return new AwsRegionProviderChain(
                            new SystemSettingsRegionProvider(), new AwsProfileRegionProvider())
                    .getRegion();
        } catch (SdkClientException _) {
            return Region.US_EAST_1;
        }
    }
}
