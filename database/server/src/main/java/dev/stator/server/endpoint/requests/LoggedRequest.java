package dev.stator.server.endpoint.requests;

import dev.stator.model.admin.TestCall;
import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.protocol.capacity.ConsumedUnits;
import dev.stator.protocol.items.IndexUnits;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A request in the {@link RequestLog}. It holds no header, so no part of a signature. Only one
 * thread at a time fills it in, and it does not change once it is in the log.
 */
public final class LoggedRequest {
    static final int BODY_BYTES_MAX = 64 << 10;

    private static final int MESSAGE_LENGTH_MAX = 4 << 10;

    /** The memory of this object and its texts, without the body and the message. */
    private static final int OWN_BYTES = 256;

    private final long arrivedMillis = System.currentTimeMillis();
    private final String accountId;
    private final String region;
    private final String operation;
    private final byte[] body;
    private final boolean isTruncated;

    private double readUnits;
    private double writeUnits;
    private int status;
    private long nanos;
    private @Nullable String error;
    private String message = "";
    private List<TestCall.Fault> faults = List.of();

    /**
     * @param body is copied
     */
    public LoggedRequest(String accountId, String region, String operation, ByteBuffer body) {
        this.accountId = accountId;
        this.region = region;
        this.operation = operation;
        this.isTruncated = body.remaining() > BODY_BYTES_MAX;
        this.body = new byte[Math.min(body.remaining(), BODY_BYTES_MAX)];
        body.get(this.body);
    }

    public void add(ConsumedUnits consumed) {
        if (consumed.access() == Access.READ) {
            readUnits += consumed.units();
        } else {
            writeUnits += consumed.units();
        }
        for (IndexUnits index : consumed.globalIndexes()) {
            writeUnits += index.units();
        }
    }

    public void add(TestCall.Fault fault) {
        faults = Stream.concat(faults.stream(), Stream.of(fault)).toList();
    }

    boolean hasFaults() {
        return !faults.isEmpty();
    }

    public void setError(String name, String text) {
        error = name;
        message = text.length() > MESSAGE_LENGTH_MAX ? text.substring(0, MESSAGE_LENGTH_MAX) : text;
    }

    public void setEnd(int httpStatus, long elapsedNanos) {
        status = httpStatus;
        nanos = elapsedNanos;
    }

    String accountId() {
        return accountId;
    }

    int memoryBytes() {
        int bytes =
                OWN_BYTES + body.length + Character.BYTES * (message.length() + region.length());
        for (int i = 0; i < faults.size(); i++) {
            bytes += OWN_BYTES + faults.get(i).description().length();
        }
        return bytes;
    }

    TestCall.RecentRequest described(long number) {
        return new TestCall.RecentRequest(
                number,
                Instant.ofEpochMilli(arrivedMillis),
                accountId,
                region,
                operation,
                new String(body, StandardCharsets.UTF_8),
                isTruncated,
                status,
                Optional.ofNullable(error),
                Optional.of(message).filter(text -> !text.isEmpty()),
                readUnits,
                writeUnits,
                TimeUnit.NANOSECONDS.toMicros(nanos) / 1e3,
                faults);
    }
}
