package dev.stator.server.triggers;

import dev.stator.core.triggers.FunctionPort.Invocation;
import dev.stator.core.triggers.Mapping;
import dev.stator.model.Bytes;
import dev.stator.server.config.Credential;
import dev.stator.server.config.FunctionEntry;
import dev.stator.server.outbound.ClientConnection;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.SequenceInputStream;
import java.net.SocketTimeoutException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;

/** One invocation of a function. It blocks, and so runs on a virtual thread. */
record FunctionCall(FunctionEntry function, Mapping mapping, List<Bytes> records) {
    private static final Pattern INVOKE_ROUTE =
            Pattern.compile(".*/2015-03-31/functions/[^/]+/invocations");

    /** A peer that had closed a connection resets it within a round trip. */
    private static final long RESET_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

    private static final Map<String, String> HEADERS =
            Map.of("Content-Type", "application/json", "X-Amz-Invocation-Type", "RequestResponse");

    /**
     * @param details gets why there is no answer, which may name the address and is for operators
     */
    Invocation run(ClientConnection connection, Consumer<String> details) {
        List<byte[]> event = LambdaEvent.partsOf(records);
        Map<String, String> headers = new TreeMap<>(HEADERS);
        function.signingKey().ifPresent(key -> sign(key, event, headers));
        headers.put("Accept-Encoding", "identity"); // It is not signed, since proxies change it.
        FunctionAnswer answer =
                new FunctionAnswer(
                        INVOKE_ROUTE.matcher(function.url().getRawPath()).matches(),
                        mapping.settings().reportsItemFailures(),
                        records.size());
        long startNanos = System.nanoTime();
        try {
            return connection.post(headers, event, answer);
        } catch (IOException e) {
            if (connection.stage() == ClientConnection.Stage.REUSING
                    && System.nanoTime() - startNanos < RESET_NANOS_MAX) {
                return run(connection, details); // It connects anew, so this happens once.
            }
            details.accept(e.toString());
            if (connection.stage() == ClientConnection.Stage.CONNECTING) {
                return new Invocation.NotStarted("the function is unreachable");
            }
            return new Invocation.Failed(
                    switch (e) {
                        case SocketTimeoutException _ ->
                                "the function did not answer within "
                                        + function.timeout().toSeconds()
                                        + " s";
                        case ClientConnection.TooLongException _ ->
                                "the function's answer is larger than 6 MiB";
                        default ->
                                "the function closed the connection, or its answer is not valid HTTP";
                    });
        }
    }

    private void sign(Credential key, List<byte[]> event, Map<String, String> headers) {
        SdkHttpRequest.Builder request =
                SdkHttpRequest.builder().method(SdkHttpMethod.POST).uri(function.url());
        headers.forEach(request::putHeader);
        ContentStreamProvider body =
                () ->
                        new SequenceInputStream(
                                Collections.enumeration(
                                        event.stream().map(ByteArrayInputStream::new).toList()));
        AwsV4HttpSigner.create()
                .sign(signing ->
                        signing.identity(
                                        AwsCredentialsIdentity.create(
                                                key.accessKeyId(), key.secretAccessKey()))
                                .request(request.build())
                                .payload(body)
                                .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "lambda")
                                .putProperty(AwsV4HttpSigner.REGION_NAME, mapping.region()))
                .request()
                .forEachHeader((name, values) -> headers.put(name, values.getFirst()));
    }
}
