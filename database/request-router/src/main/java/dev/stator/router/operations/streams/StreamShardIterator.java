package dev.stator.router.operations.streams;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.error.ApiError;
import dev.stator.model.error.ApiException;
import dev.stator.model.key.XxHash64;
import dev.stator.protocol.streams.StreamBounds;
import dev.stator.protocol.streams.StreamName;
import dev.stator.protocol.streams.StreamShardName;
import java.util.Base64;
import java.util.concurrent.TimeUnit;

/**
 * A position in a stream shard, as a text that is opaque to clients. The text does not name the
 * stream's account; the stream is looked up among the caller's.
 *
 * @param sinceMillis if the reader asked for the oldest records, or for those from a given time on:
 *     that time, since 1970. Older records are skipped, and may be gone. It is {@link #EXACT} if
 *     none may be missing, and {@link #SUCCESSOR} if the reader may come from the preceding shard
 * @param issuedAtMillis when the iterator was issued, since 1970
 */
record StreamShardIterator(
        StreamName stream,
        Position position,
        SequenceNumbers numbers,
        long sinceMillis,
        long issuedAtMillis) {
    static final long EXACT = -1;

    /**
     * Marks a read from the beginning of a shard with a parent. It skips nothing that an
     * unresponsive node may have.
     */
    static final long SUCCESSOR = -2;

    private static final int VERSION = 1;

    /** This version adds the end of the shard. */
    private static final int VERSION_WITH_END = 2;

    /**
     * This version adds the inputs of named sequence numbers. It is issued from feature level 9 on.
     */
    private static final int VERSION_WITH_NUMBERS = 3;

    private static final int HASH_BYTES = 8;
    private static final long LIFETIME_MILLIS = TimeUnit.MINUTES.toMillis(15);

    /**
     * A position between two records of a partition.
     *
     * @param groupId the group of the partition
     * @param afterLsn the next records lie above this LSN
     * @param untilLsn the end of the shard if it has a successor; otherwise {@link
     *     StreamBounds#OPEN}
     */
    record Position(long groupId, long afterLsn, long untilLsn) {
        Position after(long lsn) {
            return new Position(groupId, lsn, untilLsn);
        }
    }

    String encode() {
        int version = version();
        BinaryWriter writer = new BinaryWriter();
        writer.writeByte(version);
        writer.writeString(stream.tableName());
        writer.writeString(stream.label());
        writer.writeVarint(position.groupId());
        writer.writeVarint(position.afterLsn());
        if (version >= VERSION_WITH_END) {
            writer.writeVarint(position.untilLsn());
        }
        if (version >= VERSION_WITH_NUMBERS) {
            writer.writeVarint(numbers.shard().openedAtMillis());
            writer.writeVarint(numbers.namedSinceMillis());
        }
        writer.writeZigzag(sinceMillis);
        writer.writeVarint(issuedAtMillis);
        writer.writeFixed64(XxHash64.hash(writer.unsafeArray(), 0, writer.size()));
        return Base64.getEncoder().encodeToString(writer.toByteArray());
    }

    /** Returns the oldest version that holds this iterator, since any node may be given it. */
    private int version() {
        if (numbers.namedSinceMillis() != SequenceNumbers.NEVER) {
            return VERSION_WITH_NUMBERS;
        }
        return position.untilLsn() == StreamBounds.OPEN ? VERSION : VERSION_WITH_END;
    }

    /**
     * Decodes an iterator.
     *
     * @throws ApiException a validation error if the text is not an iterator
     */
    static StreamShardIterator decode(String text) {
        try {
            byte[] bytes = Base64.getDecoder().decode(text);
            int end = bytes.length - HASH_BYTES;
            if (end <= 0
                    || new BinaryReader(bytes, end, bytes.length).readFixed64()
                            != XxHash64.hash(bytes, 0, end)) {
                throw invalid();
            }
            BinaryReader reader = new BinaryReader(bytes, 0, end);
            int version = reader.readByte();
            if (version < VERSION || version > VERSION_WITH_NUMBERS) {
                throw invalid();
            }
            StreamName stream = new StreamName(reader.readString(), reader.readString());
            Position position =
                    new Position(
                            reader.readVarint(),
                            reader.readVarint(),
                            version == VERSION ? StreamBounds.OPEN : reader.readVarint());
            SequenceNumbers numbers =
                    version < VERSION_WITH_NUMBERS
                            ? SequenceNumbers.plainOf(position.groupId())
                            : new SequenceNumbers(
                                    new StreamShardName(reader.readVarint(), position.groupId()),
                                    reader.readVarint());
            StreamShardIterator iterator =
                    new StreamShardIterator(
                            stream, position, numbers, reader.readZigzag(), reader.readVarint());
            reader.expectEnd();
            if (iterator.position.afterLsn() < 0) {
                throw invalid();
            }
            return iterator;
        } catch (IllegalArgumentException | MalformedEncodingException e) {
            throw invalid();
        }
    }

    static ApiException invalid() {
        return ApiException.validation("Invalid ShardIterator");
    }

    /**
     * @throws ApiException if it was issued too long ago
     */
    void checkAge(long nowMillis) {
        if (nowMillis - issuedAtMillis > LIFETIME_MILLIS) {
            throw new ApiException(new ApiError.ExpiredIterator("Shard iterator has expired"));
        }
    }

    boolean isExact() {
        return sinceMillis == EXACT;
    }

    /** Returns whether to wait for a node that may have records which the others lack. */
    boolean awaitsUnresponsive() {
        return sinceMillis == EXACT || sinceMillis == SUCCESSOR;
    }

    /** Returns the iterator that follows a page. */
    StreamShardIterator next(long readToLsn, boolean hasFound, long nowMillis) {
        return new StreamShardIterator(
                stream,
                position.after(readToLsn),
                numbers,
                hasFound ? EXACT : sinceMillis,
                nowMillis);
    }

    /**
     * Returns this iterator for a reader that has reached the end. Unless it waits for a timestamp,
     * it may miss no further record.
     */
    StreamShardIterator caughtUp() {
        return sinceMillis > 0
                ? this
                : new StreamShardIterator(stream, position, numbers, EXACT, issuedAtMillis);
    }

    /**
     * Returns this iterator with the end of its shard, which has been closed and has a successor.
     */
    StreamShardIterator endingAt(long untilLsn) {
        Position ending = new Position(position.groupId(), position.afterLsn(), untilLsn);
        return new StreamShardIterator(stream, ending, numbers, sinceMillis, issuedAtMillis);
    }

    /** Returns this iterator for a reader that has been given a record of this time. */
    StreamShardIterator fromRecordAt(long timestampMicros) {
        return new StreamShardIterator(
                stream,
                position,
                numbers.fromRecordAt(timestampMicros),
                sinceMillis,
                issuedAtMillis);
    }

    static ApiException trimmed() {
        return new ApiException(
                new ApiError.TrimmedDataAccess(
                        "The operation attempted to read past the oldest stream record in a shard."));
    }
}
