package dev.stator.router.operations.statements;

import dev.stator.model.AttributeValue;
import dev.stator.model.Item;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.ItemCodec;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.error.ApiException;
import dev.stator.model.key.XxHash64;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * The position of a SELECT's next page, as a text that is opaque to clients. It is valid only for
 * the same statement and parameters.
 *
 * @param read the index of the plan's read that continues
 * @param lastKey the last key of that read; empty if it has not begun
 */
record NextToken(int read, Optional<Item> lastKey) {
    /** Where a SELECT begins. */
    static final NextToken START = new NextToken(0, Optional.empty());

    private static final int VERSION = 1;

    /** Returns the hash that ties a token to its statement and parameters. */
    static long statementHash(String statement, List<AttributeValue> parameters) {
        BinaryWriter writer = new BinaryWriter();
        writer.writeString(statement);
        parameters.forEach(parameter -> ItemCodec.write(writer, parameter));
        byte[] bytes = writer.toByteArray();
        return XxHash64.hash(bytes, 0, bytes.length);
    }

    String encode(long statementHash) {
        BinaryWriter writer = new BinaryWriter();
        writer.writeByte(VERSION);
        writer.writeFixed64(statementHash);
        writer.writeVarint(read);
        writer.writeBoolean(lastKey.isPresent());
        lastKey.ifPresent(key -> ItemCodec.write(writer, key));
        return Base64.getEncoder().encodeToString(writer.toByteArray());
    }

    /**
     * Decodes a token.
     *
     * @throws ApiException (validation) if it is malformed, or belongs to another statement
     */
    static NextToken decode(String text, long statementHash) {
        try {
            BinaryReader reader = new BinaryReader(Base64.getDecoder().decode(text));
            if (reader.readByte() != VERSION) {
                throw invalid();
            }
            long tokenHash = reader.readFixed64();
            int read = reader.readVarint32();
            Optional<Item> lastKey =
                    reader.readBoolean()
                            ? Optional.of(ItemCodec.readItem(reader))
                            : Optional.empty();
            reader.expectEnd();
            if (tokenHash != statementHash) {
                throw ApiException.validation("NextToken does not match request");
            }
            return new NextToken(read, lastKey);
        } catch (IllegalArgumentException | MalformedEncodingException e) {
            throw invalid();
        }
    }

    static ApiException invalid() {
        return ApiException.validation("Invalid NextToken");
    }
}
