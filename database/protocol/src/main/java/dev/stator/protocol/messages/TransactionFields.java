package dev.stator.protocol.messages;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.protocol.items.TransactionId;
import dev.stator.protocol.items.TransactionIntent;

/** Encodes transaction ids and intents in messages. */
final class TransactionFields {
    private TransactionFields() {}

    static void write(BinaryWriter writer, TransactionId id) {
        writer.writeFixed64(id.high());
        writer.writeFixed64(id.low());
    }

    static TransactionId readId(BinaryReader reader) {
        return new TransactionId(reader.readFixed64(), reader.readFixed64());
    }

    static void write(BinaryWriter writer, TransactionIntent intent) {
        write(writer, intent.id());
        writer.writeString(intent.ledgerKey());
        writer.writeFixed64(intent.timestampMicros());
    }

    static TransactionIntent readIntent(BinaryReader reader) {
        return new TransactionIntent(readId(reader), reader.readString(), reader.readFixed64());
    }
}
