package dev.stator.server.roles.triggers;

import dev.stator.consumers.triggers.FunctionPort.FailedBatch;
import dev.stator.router.consumertable.Mapping;
import dev.stator.router.operations.context.IamResource;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;

/**
 * What Lambda writes to a bucket, or sends to a queue, for a batch that is given up.
 *
 * @param id is random and ends the key, so that no other object is replaced
 */
record FailureRecord(Mapping mapping, FailedBatch batch, Instant time, UUID id) {
    @SuppressWarnings("DuplicateDateFormatField") // The date is in the folders and in the name.
    private static final DateTimeFormatter KEY_TIME =
            DateTimeFormatter.ofPattern("uuuu/MM/dd/uuuu-MM-dd'T'HH.mm.ss", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    private static final JsonFactory JSON =
            JsonFactory.builder().disable(JsonWriteFeature.ESCAPE_FORWARD_SLASHES).build();

    String key() {
        return "aws/lambda/%s/%s/%s-%s"
                .formatted(mapping.uuid(), batch.shardId(), KEY_TIME.format(time), id);
    }

    private int sizeBytes() {
        int size = describe(true).length;
        for (byte[] part : LambdaEvent.partsOf(batch.records())) {
            for (byte next : part) {
                size += needsEscape(next) ? 2 : 1;
            }
        }
        return size;
    }

    /**
     * Returns the object for a bucket. Its payload is the event as a string. It is written in
     * place, since it may have 6 MB.
     */
    byte[] content() {
        byte[] frame = describe(true);
        int end = frame.length - "\"}".length();
        ByteBuffer content = ByteBuffer.allocate(sizeBytes()).put(frame, 0, end);
        List<byte[]> event = LambdaEvent.partsOf(batch.records());
        for (byte[] part : event) {
            for (byte next : part) {
                if (needsEscape(next)) {
                    content.put((byte) '\\');
                }
                content.put(next);
            }
        }
        return content.put(frame, end, frame.length - end).array();
    }

    /** The text of an event has no control characters. */
    private static boolean needsEscape(byte next) {
        return next == '"' || next == '\\';
    }

    /**
     * Returns the message for a queue. It has the records' position in the stream, but not the
     * records.
     */
    String message() {
        return new String(describe(false), StandardCharsets.UTF_8);
    }

    private byte[] describe(boolean endsWithEmptyPayload) {
        boolean isExhausted = batch.reason() == FailedBatch.Reason.RETRIES_EXHAUSTED;
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        try (JsonGenerator out = JSON.createGenerator(ObjectWriteContext.empty(), text)) {
            out.writeStartObject();
            out.writeObjectPropertyStart("requestContext");
            out.writeStringProperty("requestId", id.toString());
            out.writeStringProperty(
                    "functionArn",
                    IamResource.OfLambda.function(mapping.settings().functionName())
                            .toArn(mapping.region(), mapping.accountId()));
            out.writeStringProperty(
                    "condition", isExhausted ? "RetryAttemptsExhausted" : "RecordAgeExceeded");
            out.writeNumberProperty("approximateInvokeCount", batch.invocations());
            out.writeEndObject();
            if (batch.invocations() > 0) {
                out.writeObjectPropertyStart("responseContext");
                out.writeNumberProperty("statusCode", 200);
                out.writeStringProperty("executedVersion", "$LATEST");
                out.writeStringProperty("functionError", "Unhandled");
                out.writeEndObject();
            } else {
                out.writeNullProperty("responseContext");
            }
            out.writeStringProperty("version", "1.0");
            out.writeStringProperty("timestamp", time.truncatedTo(ChronoUnit.MILLIS).toString());
            writeBatchInfo(out);
            if (endsWithEmptyPayload) {
                out.writeStringProperty("payload", "");
            }
            out.writeEndObject();
        }
        return text.toByteArray();
    }

    private void writeBatchInfo(JsonGenerator out) {
        out.writeObjectPropertyStart("DDBStreamBatchInfo");
        out.writeStringProperty("shardId", batch.shardId());
        out.writeStringProperty("startSequenceNumber", batch.first().sequenceNumber());
        out.writeStringProperty("endSequenceNumber", batch.last().sequenceNumber());
        out.writeStringProperty(
                "approximateArrivalOfFirstRecord",
                Instant.ofEpochSecond(batch.first().createdAtSeconds()).toString());
        out.writeStringProperty(
                "approximateArrivalOfLastRecord",
                Instant.ofEpochSecond(batch.last().createdAtSeconds()).toString());
        out.writeNumberProperty("batchSize", batch.records().size());
        out.writeStringProperty("streamArn", LambdaEvent.streamArnOf(mapping));
        out.writeEndObject();
    }
}
