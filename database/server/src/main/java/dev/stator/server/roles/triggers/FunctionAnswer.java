package dev.stator.server.roles.triggers;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.stator.consumers.triggers.FunctionPort.Invocation;
import dev.stator.server.network.outbound.ClientConnection;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpStatusClass;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.JsonRecyclerPools;

/**
 * Decides what one answer of a function means. It keeps nothing of the body but the identifiers of
 * failed records. Clients see the causes, so none quotes the answer.
 */
final class FunctionAnswer implements ClientConnection.AnswerReader<Invocation> {
    /** The size limit of an answer, as in Lambda. */
    static final int BYTES_MAX = 6 << 20;

    private static final int IDENTIFIER_LENGTH_MAX = 64;
    private static final int TOKEN_LENGTH_MAX = 4_096;
    private static final int PEEK_BYTES = 128;
    private static final String BYTE_ORDER_MARK = "\357\273\277";

    private static final String ERROR_HEADER = "X-Amz-Function-Error";

    /** A runtime that streams its answer reports a late error in this trailer. */
    private static final String ERROR_TRAILER = "Lambda-Runtime-Function-Error-Type";

    private static final String ERROR_TYPE = "\"errorType";
    private static final String ERROR_MESSAGE = "\"errorMessage";
    private static final String TIMEOUT = "Task timed out after ";

    /** The Runtime Interface Emulator sends this with status 200 and no header. */
    private static final Pattern TIMED_OUT = Pattern.compile("[^{\\[]*" + TIMEOUT + "[0-9]");

    private static final Invocation FUNCTION_ERROR =
            new Invocation.Failed("the function returned an error");
    private static final Invocation FUNCTION_TIMEOUT =
            new Invocation.Failed("the function timed out");
    private static final JsonFactory JSON =
            JsonFactory.builder()
                    .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
                    .recyclerPool(JsonRecyclerPools.nonRecyclingPool())
                    .streamReadConstraints(
                            StreamReadConstraints.builder()
                                    .maxNestingDepth(100)
                                    .maxNameLength(TOKEN_LENGTH_MAX)
                                    .maxStringLength(TOKEN_LENGTH_MAX)
                                    .build())
                    .build();

    private final boolean isInvokeRoute;
    private final boolean reportsItemFailures;
    private final int records;
    private final Set<String> identifiers = new LinkedHashSet<>();
    private boolean hasErrorType;
    private boolean hasErrorMessage;
    private boolean isUnreadable;
    private @Nullable Invocation refusal;

    /** Whether the body is empty, or has the form of a partial batch response. */
    private boolean isValid = true;

    FunctionAnswer(boolean isInvokeRoute, boolean reportsItemFailures, int records) {
        this.isInvokeRoute = isInvokeRoute;
        this.reportsItemFailures = reportsItemFailures;
        this.records = records;
    }

    @Override
    public Invocation read(int status, HttpHeaders headers, InputStream body) throws IOException {
        if (meansNotStarted(status)) {
            refusal =
                    new Invocation.NotStarted(
                            "the function's endpoint answered with status " + status);
            return refusal;
        }
        if (status == HttpResponseStatus.GATEWAY_TIMEOUT.code()) {
            return new Invocation.Unanswered(
                    "the function's endpoint answered with status " + status);
        }
        if (!HttpStatusClass.SUCCESS.contains(status)) {
            return new Invocation.Failed(
                    "the function answered with status "
                            + status
                            + (HttpStatusClass.REDIRECTION.contains(status)
                                    ? ", and redirects are not followed"
                                    : ""));
        }
        if (headers.contains(ERROR_HEADER)) {
            return FUNCTION_ERROR;
        }
        if (!headers.get("Content-Encoding", "identity").equalsIgnoreCase("identity")) {
            return new Invocation.Failed("the function's answer is compressed");
        }
        byte[] start = body.readNBytes(PEEK_BYTES);
        String text = new String(start, ISO_8859_1);
        if (TIMED_OUT.matcher(text).lookingAt()) {
            return FUNCTION_TIMEOUT;
        }
        PushbackInputStream all = new PushbackInputStream(body, PEEK_BYTES);
        int from = text.startsWith(BYTE_ORDER_MARK) ? BYTE_ORDER_MARK.length() : 0;
        all.unread(start, from, start.length - from);
        SearchingStream searched =
                new SearchingStream(all, List.of(ERROR_TYPE, ERROR_MESSAGE, TIMEOUT));
        scan(searched);
        searched.transferTo(OutputStream.nullOutputStream());
        return outcome(searched);
    }

    /**
     * On the invoke route, a function that has run gets status 200 even if it fails. Elsewhere the
     * status may be the function's own, so only those of proxies and throttles count.
     */
    private boolean meansNotStarted(int status) {
        return switch (status) {
            case 429, 502, 503 -> true;
            case 401, 403, 404 -> isInvokeRoute;
            default -> isInvokeRoute && HttpStatusClass.SERVER_ERROR.contains(status);
        };
    }

    /** Returns the outcome if the status shows that the function has not started. */
    Optional<Invocation> refusal() {
        return Optional.ofNullable(refusal);
    }

    @Override
    public Invocation withTrailers(Invocation answer, HttpHeaders trailers) {
        boolean hasError = trailers.contains(ERROR_HEADER) || trailers.contains(ERROR_TRAILER);
        return hasError && refusal == null ? FUNCTION_ERROR : answer;
    }

    private Invocation outcome(SearchingStream body) {
        // An error need not be valid JSON, for example with a line break in its message.
        if ((hasErrorType && hasErrorMessage)
                || (isUnreadable && (body.hasFound(ERROR_TYPE) || body.hasFound(ERROR_MESSAGE)))) {
            return FUNCTION_ERROR;
        }
        if (hasErrorMessage && body.hasFound(TIMEOUT)) {
            return FUNCTION_TIMEOUT;
        }
        if (reportsItemFailures && !isValid) {
            return new Invocation.Failed(
                    "the function's answer is not a valid partial batch response");
        }
        return identifiers.isEmpty()
                ? new Invocation.Succeeded()
                : new Invocation.ItemsFailed(List.copyOf(identifiers));
    }

    private void scan(InputStream body) throws IOException {
        // Only ASCII text matters. In this charset no byte is malformed, so decoding cannot fail.
        try (JsonParser in =
                JSON.createParser(
                        ObjectReadContext.empty(), new InputStreamReader(body, ISO_8859_1))) {
            switch (in.nextToken()) {
                case START_OBJECT -> scanMembers(in);
                case START_ARRAY -> isValid = in.nextToken() == JsonToken.END_ARRAY;
                case VALUE_STRING -> isValid = in.getString().isEmpty();
                case VALUE_NULL -> {}
                case null -> {}
                default -> isValid = false;
            }
            isValid = isValid && in.nextToken() == null;
        } catch (JacksonIOException broken) {
            throw broken.getCause();
        } catch (JacksonException _) {
            isValid = false;
            isUnreadable = true;
        }
    }

    private void scanMembers(JsonParser in) {
        for (String name = in.nextName(); name != null; name = in.nextName()) {
            boolean isGiven = in.nextToken() != JsonToken.VALUE_NULL;
            hasErrorType |= isGiven && name.equals("errorType");
            hasErrorMessage |= name.equals("errorMessage");
            if (isGiven && reportsItemFailures && name.equalsIgnoreCase("batchItemFailures")) {
                if (!scanFailures(in)) {
                    isValid = false;
                    return;
                }
            } else {
                in.skipChildren();
            }
        }
    }

    /** Returns whether each element names a record, as far as that can be checked here. */
    private boolean scanFailures(JsonParser in) {
        if (!in.isExpectedStartArrayToken()) {
            return false;
        }
        while (in.nextToken() == JsonToken.START_OBJECT) {
            String identifier = "";
            for (String name = in.nextName(); name != null; name = in.nextName()) {
                if (in.nextToken().isScalarValue() && name.equals("itemIdentifier")) {
                    identifier = in.getValueAsString("");
                }
                in.skipChildren();
            }
            identifiers.add(identifier);
            if (identifier.isEmpty()
                    || identifier.length() > IDENTIFIER_LENGTH_MAX
                    || identifiers.size() > records) {
                return false;
            }
        }
        return in.currentToken() == JsonToken.END_ARRAY;
    }
}
