package dev.stator.tools.credentials;

import dev.stator.interchange.ProxiedConnections;
import dev.stator.tools.client.ClientLoop;
import dev.stator.tools.client.Endpoint;
import io.netty.handler.ssl.JdkSslContext;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.retries.DefaultRetryStrategy;
import software.amazon.awssdk.services.sts.StsClient;

/** The STS that the user has named. */
record StsEndpoint(Endpoint endpoint, String region, ProxiedConnections connections) {
    static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);

    static StsEndpoint of(
            String url, AwsEnvironment environment, String region, @Nullable Path caBundle)
            throws IOException {
        try {
            Endpoint endpoint =
                    new Endpoint("STS", URI.create(url)).behindProxyOf(environment.variables());
            SSLSocketFactory tls =
                    endpoint.isEncrypted()
                            ? ((JdkSslContext) ClientLoop.trusting(caBundle))
                                    .context()
                                    .getSocketFactory()
                            : null;
            return new StsEndpoint(
                    endpoint, region, new ProxiedConnections(environment.variables(), tls));
        } catch (IllegalArgumentException e) {
            throw new IOException("the STS endpoint cannot be used: " + e.getMessage(), e);
        }
    }

    /**
     * Builds a client that discovers nothing. Without a region, credentials or a defaults mode, the
     * SDK might ask a metadata service. With FIPS or dual stack, it would refuse the endpoint.
     */
    StsClient client(AwsCredentialsProvider caller) {
        return StsClient.builder()
                .endpointOverride(endpoint.uri())
                .region(Region.of(region))
                .credentialsProvider(caller)
                .defaultsMode(DefaultsMode.STANDARD)
                .fipsEnabled(false)
                .dualstackEnabled(false)
                .httpClient(UrlConnectionHttpClient.create(connections::open))
                .overrideConfiguration(calls ->
                        calls.defaultProfileFileSupplier(() -> ProfileFile.aggregator().build())
                                .addExecutionInterceptor(
                                        new PathInterceptor(endpoint.uri().getRawPath()))
                                .addExecutionInterceptor(new AnswerLimit())
                                .retryStrategy(
                                        AwsRetryStrategy.configure(
                                                        DefaultRetryStrategy
                                                                .standardStrategyBuilder())
                                                .build())
                                .apiCallTimeout(CALL_TIMEOUT))
                .build();
    }

    /** Refuses an answer that is far larger than any key. */
    private static final class AnswerLimit implements ExecutionInterceptor {
        private static final int BYTES_MAX = 1 << 20;

        @Override
        public Optional<InputStream> modifyHttpResponseContent(
                Context.ModifyHttpResponse context, ExecutionAttributes attributes) {
            return context.responseBody().map(AnswerLimit::read);
        }

        private static InputStream read(InputStream body) {
            try (body) {
                byte[] bytes = body.readNBytes(BYTES_MAX + 1);
                if (bytes.length > BYTES_MAX) {
                    throw new IOException(
                            "the answer is larger than " + (BYTES_MAX >> 20) + " MiB");
                }
                return new ByteArrayInputStream(bytes);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Restores the path of the endpoint, which the SDK drops for STS. */
    private record PathInterceptor(String path) implements ExecutionInterceptor {
        @Override
        public SdkHttpRequest modifyHttpRequest(
                Context.ModifyHttpRequest context, ExecutionAttributes attributes) {
            return context.httpRequest().toBuilder()
                    .encodedPath(path.isEmpty() ? "/" : path)
                    .build();
        }
    }
}
