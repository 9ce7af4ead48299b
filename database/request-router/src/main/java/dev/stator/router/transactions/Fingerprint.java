package dev.stator.router.transactions;

import dev.stator.model.Bytes;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.TransactionId;
import dev.stator.protocol.items.TransactionIntent;
import dev.stator.protocol.messages.MessageCodec;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Detects whether two transactions with the same idempotency token have the same actions. */
final class Fingerprint {
    private static final TransactionIntent ANY =
            new TransactionIntent(new TransactionId(0, 0), "", 0);

    private Fingerprint() {}

    /** Returns the SHA-256 of all of the transaction's actions. */
    static Bytes of(WriteTransaction transaction) {
        MessageDigest digest;
        try {
            digest = MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
        BinaryWriter writer = new BinaryWriter();
        for (WriteTransaction.Write write : transaction.writes()) {
            writer.reset();
            writer.writeVarint(write.table().id().value());
            MessageCodec.write(
                    writer,
                    new PartitionRequest.Prepare(
                            write.key(),
                            ANY,
                            write.change(),
                            write.condition(),
                            false,
                            write.itemOnFailure()));
            digest.update(writer.unsafeArray(), 0, writer.size());
        }
        return Bytes.wrap(digest.digest());
    }
}
