package dev.stator.server.roles.triggers;

import dev.stator.server.config.CallTarget;
import java.io.ByteArrayInputStream;
import java.io.SequenceInputStream;
import java.net.URI;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;

/**
 * Signs the calls of a target by Signature Version 4, if it has a key.
 *
 * @param defaultRegion applies unless the target names one
 */
record CallSignature(CallTarget target, String service, String defaultRegion) {
    /**
     * Returns the URL to post to. A signed query is sent in the encoding that is signed, since
     * verifiers disagree on what a plus sign or a bare slash in it stands for.
     */
    static URI urlOf(CallTarget target) {
        URI url = target.url();
        if (target.signingKey().isEmpty() || url.getRawQuery() == null) {
            return url;
        }
        String query =
                requestTo(url).build().encodedQueryParameters().map(it -> "?" + it).orElse("");
        return URI.create(
                url.getScheme() + "://" + url.getRawAuthority() + url.getRawPath() + query);
    }

    private static SdkHttpRequest.Builder requestTo(URI url) {
        return SdkHttpRequest.builder().method(SdkHttpMethod.POST).uri(url);
    }

    /** Adds the signature to the headers, all of which it covers. */
    void addTo(Map<String, String> headers, List<byte[]> body) {
        target.signingKey()
                .map(key -> AwsCredentialsIdentity.create(key.accessKeyId(), key.secretAccessKey()))
                .ifPresent(key -> sign(key, headers, body));
    }

    private void sign(AwsCredentialsIdentity key, Map<String, String> headers, List<byte[]> body) {
        SdkHttpRequest.Builder request = requestTo(target.url());
        headers.forEach(request::putHeader);
        ContentStreamProvider payload =
                () ->
                        new SequenceInputStream(
                                Collections.enumeration(
                                        body.stream().map(ByteArrayInputStream::new).toList()));
        AwsV4HttpSigner.create()
                .sign(signing ->
                        signing.identity(key)
                                .request(request.build())
                                .payload(payload)
                                .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, service)
                                .putProperty(
                                        AwsV4HttpSigner.REGION_NAME,
                                        target.region().orElse(defaultRegion)))
                .request()
                .forEachHeader((name, values) -> headers.put(name, values.getFirst()));
    }
}
