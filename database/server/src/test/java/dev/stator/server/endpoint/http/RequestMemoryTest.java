package dev.stator.server.endpoint.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.SearchVectorsResponse;
import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.Item;
import dev.stator.model.error.ApiError;
import java.io.IOException;
import java.net.Socket;
import java.util.Collections;
import java.util.List;
import java.util.Map;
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
                        new Item.LazyForm() {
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

    private static String largeSearch(String topK) {
        String body =
                "{\"TableName\":\"abc\",\"IndexName\":\"abc\",\"SearchVector\":["
                        + "{\"N\":\"0.123456789\"},".repeat(4_095)
                        + "{\"N\":\"1\"}],\"TopK\":"
                        + topK
                        + "}";
        return RawClient.post("SearchVectors", body.length()) + body;
    }

    @Test
    void largeRequestsAreParsedApartAndBegunInTheirOrder() throws Exception {
        client.send(largeSearch("1") + largeSearch("0") + RawClient.listTables("abc"));

        ApiCall search = next();
        assertThat(search.request().operation()).isEqualTo(Operation.SEARCH_VECTORS);
        next().fail(ENDED);
        search.fail(ENDED);
        assertThat(client.read().status()).isEqualTo(500);
        assertThat(client.read().text()).contains("ValidationException", "TopK");
        assertThat(client.read().status()).isEqualTo(500);
    }

    @Test
    void aClientThatLeavesWhileItsRequestWaitsForAParserLeavesNothingBehind() throws Exception {
        CompletableFuture<Void> goOn = new CompletableFuture<>();
        for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
            server.largeBodies().parsers().execute(goOn::join);
        }
        try (Socket gone = new Socket(server.address().getAddress(), server.address().getPort())) {
            gone.setSoLinger(true, 0);
            gone.getOutputStream().write(ResponseHead.ascii(largeSearch("1")));
            await().until(() ->
                    server.bufferedBytes() >= largeSearch("1").split("\r\n\r\n", 2)[1].length());
            client.send(RawClient.listTables("abc"));
            ApiCall small = next();
            assertThat(small.request().operation()).isEqualTo(Operation.LIST_TABLES);
            small.fail(ENDED);
        }
        await().until(() -> server.openConnections() == 1);
        assertThat(server.bufferedBytes()).isGreaterThan(80_000);
        goOn.complete(null);

        await().until(() -> server.bufferedBytes() == 0);
        assertThat(calls).isEmpty();
    }

    @Test
    void noSearchResultIsWrittenWhileUnreadOnesOverdrawTheBudget() throws Exception {
        Item item = Item.of(Map.of("s", new AttributeValue.S("x".repeat(400_000))));
        var large =
                new SearchVectorsResponse(
                        Collections.nCopies(3, new SearchVectorsResponse.Result(item, 1)),
                        "v",
                        List.of(),
                        1_200_000,
                        OptionalLong.empty());
        client.send(RawClient.listTables("abc").repeat(2));
        ApiCall first = next();
        ApiCall second = next();
        assertThat(first.reserve(100_000)).isTrue();

        second.answer(large);
        await().until(() -> server.bufferedBytes() > 1_200_000);
        first.answer(large);

        assertThat(client.read().status()).isEqualTo(503);
        RawClient.Response written = client.read();
        written.assertChecksum();
        assertThat(written.text()).hasSizeGreaterThan(1_200_000).endsWith("1.0}]}");
    }
}
