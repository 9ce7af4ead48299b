package dev.stator.server.roles.triggers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.stator.server.config.ConfigFile;
import dev.stator.server.config.Settings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QueueCallTest {
    private static final String ARN = "arn:aws:sqs:ap-south-1:000000000000:failed";

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    200 | {"MD5OfMessageBody":"900150983cd24fb0d6963f7d28e17f72"} | sent
                    200 | {"MD5OfMessageBody":"d41d8cd98f00b204e9800998ecf8427e"} | lacks the message's MD5OfMessageBody
                    200 | <html>Welcome</html> | lacks the message's MD5OfMessageBody
                    200 | '' | lacks the message's MD5OfMessageBody
                    400 | {"__type":"com.amazonaws.sqs#QueueDoesNotExist"} | status 400 and QueueDoesNotExist
                    503 | {"__type":"see http://inside"} | status 503
                    """)
    void onlyTheDigestOfTheMessageAcknowledgesIt(int status, String answer, String outcome)
            throws IOException {
        CompletableFuture<String> signature = new CompletableFuture<>();
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        exchange.getRequestBody().readAllBytes();
                        signature.complete(exchange.getRequestHeaders().getFirst("Authorization"));
                        exchange.sendResponseHeaders(status, 0);
                        exchange.getResponseBody().write(answer.getBytes(UTF_8));
                    }
                });
        server.start();
        String file =
                "queues: [{arn: '%s', url: 'http://127.0.0.1:%d', accounts: [%s], accessKeyId: k, secretAccessKey: s}]"
                        .formatted(ARN, server.getAddress().getPort(), Mappings.ACCOUNT);
        Settings settings =
                ConfigFile.parse(file, Path.of("stator.yaml")).embedded(Settings.NONE).settings();
        var queue = new FunctionCatalog(settings).queue(Mappings.ACCOUNT, ARN).orElseThrow();
        QueueCall call = new QueueCall(queue.entry(), queue.dialer(), "abc");

        Optional<String> problem = call.run(_ -> {});
        server.stop(0);

        assertThat(problem.orElse("sent")).endsWith(outcome);
        assertThat(signature.getNow("")).contains("/ap-south-1/sqs/");
        assertThat(call.run(_ -> {})).contains("the queue is unreachable");
    }
}
