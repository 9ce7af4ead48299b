package dev.stator.server.endpoint.http;

import dev.stator.model.error.ApiException;
import dev.stator.server.endpoint.json.ParseMemory;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;

/** A bounded buffer for a response. It takes its memory from the budget for requests. */
final class ReservedOutput extends ByteArrayOutputStream {
    static final int BYTES_MAX = 64 << 20;

    private final ParseMemory memory;

    ReservedOutput(ParseMemory memory) {
        this.memory = memory;
    }

    @Override
    public synchronized void write(int value) {
        reserve(1);
        super.write(value);
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) {
        reserve(length);
        super.write(bytes, offset, length);
    }

    private void reserve(int bytes) {
        if (count + (long) bytes > BYTES_MAX) {
            throw ApiException.validation(
                    "The converted file has more than %d MiB. Use stator import or stator export."
                            .formatted(BYTES_MAX >> 20));
        }
        memory.reserve(bytes);
    }

    /** Returns what was written, without copying it. */
    synchronized ByteBuffer written() {
        return ByteBuffer.wrap(buf, 0, count);
    }
}
