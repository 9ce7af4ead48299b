package dev.stator.server.roles.triggers;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.server.config.QueueEntry;
import dev.stator.server.network.outbound.ClientConnection;
import dev.stator.server.network.outbound.Dialer;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** One SendMessage of SQS, in its JSON protocol. It blocks, and so runs on a virtual thread. */
record QueueCall(QueueEntry entry, Dialer dialer, String message) {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final int ANSWER_BYTES_MAX = 16 << 10;
    private static final JsonMapper JSON = new JsonMapper();
    private static final Map<String, String> HEADERS =
            Map.of(
                    "Content-Type",
                    "application/x-amz-json-1.0",
                    "X-Amz-Target",
                    "AmazonSQS.SendMessage");

    /**
     * Returns the cause of a failure, for clients; empty once the queue has the message.
     *
     * @param details gets the cause for operators, which may name the address
     */
    Optional<String> run(Consumer<String> details) {
        byte[] body =
                JSON.writeValueAsBytes(
                        JSON.createObjectNode()
                                .put("QueueUrl", entry.queueUrl())
                                .put("MessageBody", message));
        Map<String, String> headers = new TreeMap<>(HEADERS);
        new CallSignature(entry.target(), "sqs", entry.queue().region())
                .addTo(headers, List.of(body));
        ClientConnection connection =
                new ClientConnection(entry.target().url(), dialer, TIMEOUT, ANSWER_BYTES_MAX)
                        .connectingWithin(Invoker.CONNECT_MAX);
        try (connection) {
            Optional<String> problem = problemOf(connection.post(headers, body));
            if (problem.isPresent()) {
                connection.avoidAddress();
                details.accept(problem.get());
            }
            return problem;
        } catch (IOException e) {
            details.accept(e.toString());
            if (!connection.hasConnected()) {
                return Optional.of(ConnectFailures.causeOf("the queue", e));
            }
            return Optional.of(
                    e instanceof SocketTimeoutException
                            ? "the queue did not answer within " + TIMEOUT.toSeconds() + " s"
                            : "the queue closed the connection, or its answer is not that of SQS");
        }
    }

    /** Any web server may answer with status 200. Only SQS returns the message's digest. */
    private Optional<String> problemOf(ClientConnection.BufferedAnswer answer) {
        if (answer.status() != HttpResponseStatus.OK.code()) {
            String code = memberOf(answer, "__type");
            code = code.substring(code.lastIndexOf('#') + 1);
            return Optional.of(
                    "the queue answered with status "
                            + answer.status()
                            + (code.matches("[\\w.]{1,80}") ? " and " + code : ""));
        }
        return memberOf(answer, "MD5OfMessageBody").equalsIgnoreCase(digest())
                ? Optional.empty()
                : Optional.of("the queue's answer lacks the message's MD5OfMessageBody");
    }

    private static String memberOf(ClientConnection.BufferedAnswer answer, String name) {
        try {
            JsonNode member = JSON.readTree(answer.body()).path(name);
            return member.isString() ? member.asString() : "";
        } catch (JacksonException _) {
            return "";
        }
    }

    private String digest() {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("MD5").digest(message.getBytes(UTF_8)));
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("every Java has MD5", missing);
        }
    }
}
