package dev.stator.server.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.core.operations.api.SearchVectorsResponse;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.Item;
import dev.stator.model.error.ApiError;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What requests hold of a budget of a million bytes while they are worked on. */
class RequestMemoryTest {
    private static final ApiError ENDED = new ApiError.InternalServerError("ended");

    private final LinkedBlockingQueue<ApiCall> calls = new LinkedBlockingQueue<>();
    private HttpServer server;
    private RawClient client;

    @BeforeEach
    void start() throws IOException {
        server = Servers.start(calls::add);
        client = new RawClient(server);
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        server.close();
        assertThat(server.bufferedBytes()).isZero();
    }

    private ApiCall next() throws InterruptedException {
        return Objects.requireNonNull(calls.poll(10, TimeUnit.SECONDS));
    }

    /** A PutItem whose item has a list of so many values. */
    private static String put(int values) {
        String body =
                "{\"TableName\":\"abc\",\"Item\":{\"l\":{\"L\":["
                        + "{\"S\":\"\"},".repeat(values - 1)
                        + "{\"S\":\"\"}]}}}";
        return RawClient.post("PutItem", body.length()) + body;
    }

    @Test
    void aRequestHoldsItsMemoryUntilItsWorkEndsAlsoWhereItsClientHasGone() throws Exception {
        try (RawClient gone = new RawClient(server)) {
            gone.send(put(6_000));
            await().until(() -> !calls.isEmpty());
        }
        ApiCall first = next();

        RawClient.Response refused = client.exchange(put(6_000));
        assertThat(refused.status()).isEqualTo(503);
        assertThat(refused.text()).contains("ServiceUnavailable", "Nothing was done");
        assertThat(calls).isEmpty();

        first.fail(ENDED);
        client.send(put(6_000));
        next().fail(ENDED);
    }

    @Test
    void aRequestThatCanNeverFitIsNotToBeRetried() throws Exception {
        RawClient.Response refused = client.exchange(put(10_000));

        assertThat(refused.status()).isEqualTo(400);
        assertThat(refused.text()).contains("ValidationException", "STATOR_MEMORY");
    }

    @Test
    void whatIsReadForAnAnswerCountsUntilTheRequestEnds() throws Exception {
        client.send(RawClient.listTables("abc"));
        ApiCall call = next();

        assertThat(call.reserve(600_000)).isTrue();
        assertThat(call.reserve(600_000)).isFalse();
        call.fail(ENDED);
        assertThat(call.reserve(1)).isFalse();
    }

    @Test
    void aLargeSearchResultHoldsItsMemoryButNoEventLoopWhileItIsWritten() throws Exception {
        CompletableFuture<Void> goOn = new CompletableFuture<>();
        Item slow =
                new Item(
                        new Item.Form() {
                            @Override
                            public AttributesBuilder attributes() {
                                goOn.join();
                                return new AttributesBuilder();
                            }

                            @Override
                            public boolean isEmpty() {
                                return true;
                            }
                        });
        client.send(RawClient.listTables("abc"));
        ApiCall call = next();
        assertThat(call.reserve(600_000)).isTrue();
        try {
            call.answer(
                    new SearchVectorsResponse(
                            List.of(new SearchVectorsResponse.Result(slow, 1)),
                            "v",
                            List.of(),
                            600_000,
                            OptionalLong.empty()));
            assertThat(call.eventLoop().submit(server::bufferedBytes).get(10, TimeUnit.SECONDS))
                    .isGreaterThan(600_000);
        } finally {
            goOn.complete(null);
        }

        RawClient.Response response = client.read();
        response.assertChecksum();
        assertThat(response.text()).isEqualTo("{\"SearchResults\":[{\"Item\":{},\"Score\":1.0}]}");
    }
}
