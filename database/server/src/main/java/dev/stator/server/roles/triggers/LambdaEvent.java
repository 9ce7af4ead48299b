package dev.stator.server.roles.triggers;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.stator.api.shapes.StreamRecord;
import dev.stator.consumers.triggers.FunctionPort;
import dev.stator.model.Bytes;
import dev.stator.router.consumertable.Mapping;
import dev.stator.router.operations.context.IamResource;
import dev.stator.server.endpoint.json.ApiJson;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Writes the events of one revision of a mapping. Owned by one thread. */
final class LambdaEvent implements FunctionPort.MeteredEncoder {
    private static final ApiJson JSON = new ApiJson();
    private static final byte[] START = "{\"Records\":[".getBytes(UTF_8);
    private static final byte[] COMMA = {','};
    private static final byte[] END = {']', '}'};

    /** In a longer record, numbers get exponents, so that it fits into an event of 6 MB. */
    private static final int RECORD_BYTES_MAX = 5_900_000;

    private final String streamArn;
    private final List<String> patterns;
    private final ParsedFilters filters;
    private int lastSteps;

    LambdaEvent(Mapping mapping, ParsedFilters filters) {
        this.filters = filters;
        streamArn = streamArnOf(mapping);
        patterns = mapping.settings().filterPatterns();
    }

    static String streamArnOf(Mapping mapping) {
        return IamResource.of(mapping.stream()).toArn(mapping.region(), mapping.accountId());
    }

    @Override
    public Optional<Bytes> encode(StreamRecord record) {
        EventFilter filter = filters.of(patterns);
        boolean passes = filter.passes(record, streamArn);
        lastSteps = filter.takeSteps();
        if (!passes) {
            return Optional.empty();
        }
        BoundedText text = new BoundedText();
        JSON.writeEventRecord(record, streamArn, false, text);
        if (!text.isTooLong) {
            return Optional.of(Bytes.wrap(text.toByteArray()));
        }
        ByteArrayOutputStream shorter = new ByteArrayOutputStream();
        JSON.writeEventRecord(record, streamArn, true, shorter);
        return Optional.of(Bytes.wrap(shorter.toByteArray()));
    }

    /** Stops growing at the bound, since a number of 2 bytes can take 135 in JSON. */
    private static final class BoundedText extends ByteArrayOutputStream {
        boolean isTooLong;

        @Override
        public synchronized void write(byte[] source, int offset, int length) {
            isTooLong |= count + length > RECORD_BYTES_MAX;
            if (!isTooLong) {
                super.write(source, offset, length);
            }
        }
    }

    @Override
    public int lastSteps() {
        return lastSteps;
    }

    /** Returns the text of an event in parts, which share the memory of its records. */
    static List<byte[]> partsOf(List<Bytes> records) {
        List<byte[]> parts = new ArrayList<>(2 * records.size() + 1);
        parts.add(START);
        for (Bytes record : records) {
            if (parts.size() > 1) {
                parts.add(COMMA);
            }
            parts.add(record.unsafeArray());
        }
        parts.add(END);
        return parts;
    }
}
