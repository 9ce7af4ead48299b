package dev.stator.server.endpoint.json;

import dev.stator.api.catalogue.Operation;
import dev.stator.api.shapes.ApiResponse;
import dev.stator.api.shapes.StreamRecord;
import dev.stator.interchange.json.Json;
import dev.stator.interchange.json.JsonParsers;
import dev.stator.model.admin.ErrorReason;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.error.Messages;
import dev.stator.router.operations.ApiRequest;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.core.util.JsonRecyclerPools;

/**
 * Reads requests from JSON and writes responses as JSON. Safe for use by any thread.
 *
 * <p>Bounds: nesting of {@value #NESTING_MAX} levels, the lengths of names and strings, and the
 * sizes that {@link SizeLimit} counts. The length of the text is for the caller to bound.
 */
public final class ApiJson {
    /**
     * This is far deeper than a valid item, so that an item that is too deep gets its specific
     * error.
     */
    private static final int NESTING_MAX = 1000;

    /**
     * An attribute name may have 64 KB. Up to this length, the operation chooses the error message.
     */
    private static final int NAME_LENGTH_MAX = 1024 * 1024;

    private final OperationCodecs codecs = new OperationCodecs();

    private final JsonParsers parsers =
            new JsonParsers(() ->
                    new RequestParser.Factory(
                            JsonFactory.builder()
                                    .recyclerPool(JsonRecyclerPools.threadLocalPool())
                                    .streamReadConstraints(
                                            StreamReadConstraints.builder()
                                                    .maxNestingDepth(NESTING_MAX)
                                                    .maxNameLength(NAME_LENGTH_MAX)
                                                    .maxStringLength(SizeLimit.STRING_LENGTH_MAX)
                                                    .build())));

    private final JsonFactory factory =
            JsonFactory.builder()
                    .recyclerPool(JsonRecyclerPools.threadLocalPool())
                    .disable(JsonWriteFeature.ESCAPE_FORWARD_SLASHES)
                    .enable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
                    .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
                    .build();

    /** Reads a request without a memory budget. Its text must be short. */
    public ApiRequest read(Operation operation, byte[] body, int offset, int length) {
        return read(operation, body, offset, length, _ -> {});
    }

    /**
     * Reads a request.
     *
     * @throws ApiException if the text is not JSON, or not a request of this operation that
     *     satisfies the constraints of the service model, or needs more memory than there is
     */
    public ApiRequest read(
            Operation operation, byte[] body, int offset, int length, ParseMemory memory) {
        try (JsonParser parser = parser(body, offset, length)) {
            return codecs.read(operation, new RequestReader(parser, body, offset, length, memory));
        } catch (StreamConstraintsException beyond) {
            // Only the message shows which of the parser's limits was exceeded.
            throw beyond.getOriginalMessage().startsWith("Name length")
                    ? ApiException.validation(Messages.NAME_TOO_LONG)
                    : RequestReader.malformed();
        } catch (JacksonException notJson) {
            throw RequestReader.malformed();
        } catch (ApiException refused) {
            boolean typeError = refused.error() instanceof ApiError.Serialization;
            // DynamoDB checks the syntax of the whole text before it checks types.
            if (typeError && !isWellFormed(body, offset, length)) {
                throw RequestReader.malformed();
            }
            throw refused;
        }
    }

    /**
     * Reads a request of Lambda's API.
     *
     * @param routeMembers the members in its path and query
     * @throws ApiException as {@link #read} does
     */
    public ApiRequest readLambda(
            Operation operation,
            List<Json.Member> routeMembers,
            ByteBuffer body,
            ParseMemory memory) {
        byte[] text = body.array();
        int offset = body.arrayOffset() + body.position();
        try (JsonParser parser = parser(text, offset, body.remaining())) {
            return MappingReader.read(
                    operation,
                    new RequestReader(parser, text, offset, body.remaining(), memory),
                    routeMembers);
        } catch (JacksonException notJson) {
            throw RequestReader.malformed();
        }
    }

    /** Whether the text is one JSON value. */
    public boolean isWellFormed(byte[] body, int offset, int length) {
        try (JsonParser parser = parser(body, offset, length)) {
            if (parser.nextToken() == null) {
                return false;
            }
            parser.skipChildren();
            return parser.nextToken() == null;
        } catch (JacksonException notJson) {
            return false;
        }
    }

    /** Returns a parser with the bounds of requests. */
    public JsonParser parser(byte[] body, int offset, int length) {
        return parsers.of(body, offset, length);
    }

    /** Writes the body of a response; nothing for a response that has none. */
    public void write(ApiResponse response, OutputStream target) {
        BiConsumer<ApiResponse, JsonGenerator> members = codecs.writer(response);
        if (members.equals(OperationCodecs.NO_BODY)) {
            return;
        }
        try (JsonGenerator out = factory.createGenerator(ObjectWriteContext.empty(), target)) {
            out.writeStartObject();
            members.accept(response, out);
            out.writeEndObject();
        }
    }

    /** Writes a stream record as it appears in an event of Lambda. */
    public void writeEventRecord(
            StreamRecord record, String streamArn, boolean hasShortNumbers, OutputStream target) {
        try (JsonGenerator out = factory.createGenerator(ObjectWriteContext.empty(), target)) {
            GetRecordsCodec.write(
                    record, Optional.of(streamArn), hasShortNumbers ? new ShortNumbers(out) : out);
        }
    }

    /**
     * Writes the body of an error.
     *
     * @param type with its namespace
     * @param reason only the errors of operators' calls have one
     * @param messageMember message or Message; the member is left out if the message is empty
     */
    public void writeError(
            ApiError error,
            String type,
            String messageMember,
            Optional<ErrorReason> reason,
            OutputStream target) {
        try (JsonGenerator out = factory.createGenerator(ObjectWriteContext.empty(), target)) {
            out.writeStartObject();
            out.writeStringProperty("__type", type);
            ErrorWriter.writeMembers(error, out);
            reason.ifPresent(named -> out.writeStringProperty("Reason", named.name()));
            if (!error.message().isEmpty()) {
                out.writeStringProperty(messageMember, error.message());
            }
            out.writeEndObject();
        }
    }
}
