package dev.stator.interchange.canary;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.interchange.json.Json;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The table of a canary: on demand, with a global index.
 *
 * @param hasStream false if no round runs {@link Check#STREAM}
 */
public record CanaryTable(String name, boolean hasStream) {
    static final String INDEX = "by-mark";

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_.-]{3,255}");
    private static final String NOT_FOUND = "ResourceNotFoundException";

    /** The server has refused for a permanent reason, such as a wrong key. */
    public static final class UnusableException extends IOException {
        private static final long serialVersionUID = 1L;

        UnusableException(String message) {
            super(message);
        }
    }

    public CanaryTable {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "the name of a table has 3 to 255 letters, digits, '_', '-' and '.'");
        }
    }

    /**
     * Creates the table unless it exists. Call it until it returns true.
     *
     * @return whether the table is ready for rounds
     * @throws UnusableException also if the table exists and is not a canary's
     */
    public boolean prepare(Connection connection) throws IOException, InterruptedException {
        Connection.Reply table = call(connection, "DescribeTable", nameOnlyRequest(), NOT_FOUND);
        if (!table.isSuccess()) {
            call(connection, "CreateTable", definition(), "ResourceInUseException");
        }
        return isReady(table);
    }

    /** Returns whether the table exists and is ready for rounds. */
    public boolean isReady(Connection connection) throws IOException, InterruptedException {
        return isReady(call(connection, "DescribeTable", nameOnlyRequest(), NOT_FOUND));
    }

    private boolean isReady(Connection.Reply description) throws UnusableException {
        Json table = description.json();
        if (!table.at("/Table/TableStatus").text().equals("ACTIVE")) {
            return false;
        }
        if (!table.at("/Table/KeySchema").texts("/AttributeName").equals(List.of("pk", "sk"))
                || !table.at("/Table/GlobalSecondaryIndexes")
                        .texts("/IndexName")
                        .equals(List.of(INDEX))
                || hasStream
                        != table.at("/Table/StreamSpecification/StreamViewType")
                                .text()
                                .equals("NEW_IMAGE")) {
            throw new UnusableException(
                    "the table '%s' exists, and no canary has created it".formatted(name));
        }
        return table.at("/Table/GlobalSecondaryIndexes/0/IndexStatus").text().equals("ACTIVE");
    }

    private String definition() {
        return """
        {"TableName":"%s","BillingMode":"PAY_PER_REQUEST",
         "AttributeDefinitions":[{"AttributeName":"pk","AttributeType":"S"},
           {"AttributeName":"sk","AttributeType":"S"},{"AttributeName":"mark","AttributeType":"S"}],
         "KeySchema":[{"AttributeName":"pk","KeyType":"HASH"},{"AttributeName":"sk","KeyType":"RANGE"}],
         "GlobalSecondaryIndexes":[{"IndexName":"by-mark","Projection":{"ProjectionType":"ALL"},
           "KeySchema":[{"AttributeName":"mark","KeyType":"HASH"}]}]%s}\
        """
                .formatted(
                        name,
                        hasStream
                                ? ",\"StreamSpecification\":{\"StreamEnabled\":true,\"StreamViewType\":\"NEW_IMAGE\"}"
                                : "");
    }

    public void delete(Connection connection) throws IOException, InterruptedException {
        call(connection, "DeleteTable", nameOnlyRequest(), NOT_FOUND);
    }

    /** Returns a request that has only the table's name. */
    String nameOnlyRequest() {
        return "{\"TableName\":\"" + name + "\"}";
    }

    private static Connection.Reply call(
            Connection connection, String operation, String body, String acceptedError)
            throws IOException, InterruptedException {
        Connection.Reply reply = connection.call(Call.TABLES + operation, body.getBytes(UTF_8));

        if (reply.isSuccess() || reply.errorType().equals(acceptedError)) {
            return reply;
        }
        String problem = operation + ": " + reply.error();
        boolean isTransient =
                reply.status() >= 500
                        || reply.errorType().equals("ThrottlingException")
                        || reply.errorType().equals("ResourceInUseException");
        throw isTransient ? new IOException(problem) : new UnusableException(problem);
    }
}
