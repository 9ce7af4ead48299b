package dev.stator.protocol.messages;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.error.ApiError;
import dev.stator.model.key.XxHash64;
import dev.stator.protocol.encoding.Fields;
import dev.stator.protocol.encoding.FrameChecksum;
import dev.stator.protocol.globaltables.RemoteAnswer;
import dev.stator.protocol.globaltables.RemoteCall;
import java.util.HexFormat;
import java.util.function.Consumer;

/**
 * The calls between regions and their answers, as bytes.
 *
 * <pre>
 * call    := version(1 byte) RemoteCall checksum
 * answer  := version(1 byte) (0 RemoteAnswer | 1 ApiError) checksum
 * refusal := 0 oldest(1 byte) newest(1 byte) checksum
 * </pre>
 *
 * <p>The checksum is a {@link FrameChecksum} of four bytes. The version is independent of the
 * clusters' feature levels; a new call, answer or member of one needs a new version. Each is sent
 * in the oldest version that knows it. A region that does not have that version sends the refusal,
 * which never changes.
 */
public final class LinkCodec {
    /** The oldest version that is read. */
    public static final int OLDEST_VERSION = 1;

    /** The newest version that is read. */
    public static final int VERSION = 2;

    /** The limit of a call and of an answer: a full page, and the largest item. */
    public static final int BYTES_MAX = 4 << 20;

    private static final int REFUSAL = 0;

    private LinkCodec() {}

    /** A call that cannot be read, with the answer that says why. */
    public static final class UnreadableCall extends Exception {
        private static final long serialVersionUID = 1;

        private final byte[] answer;

        private UnreadableCall(byte[] answer) {
            this.answer = answer;
        }

        public byte[] answer() {
            return answer.clone();
        }
    }

    public static byte[] encode(RemoteCall<?> call) {
        boolean isNew =
                switch (call) {
                    case RemoteCall.Introduce _,
                            RemoteCall.ReadRemoved _,
                            RemoteCall.DeleteReplicaOnce _,
                            RemoteCall.ReportMissing _ ->
                            true;
                    case RemoteCall.ApplyWrites writes -> writes.term().isPresent();
                    default -> false;
                };
        return frame(isNew ? 2 : 1, writer -> DerivedCodec.writeRemoteCall(writer, call));
    }

    /** Returns the digest that identifies the call in an intent. */
    public static String digestOf(RemoteCall<?> call) {
        byte[] bytes = encode(call);
        return HexFormat.of().toHexDigits(XxHash64.hash(bytes, 0, bytes.length));
    }

    public static byte[] encode(RemoteAnswer answer) {
        boolean isNew =
                answer instanceof RemoteAnswer.Admission
                        || answer instanceof RemoteAnswer.RemovedPage;
        return frame(
                isNew ? 2 : 1,
                writer -> {
                    writer.writeBoolean(false);
                    DerivedCodec.writeRemoteAnswer(writer, answer);
                });
    }

    public static byte[] encode(ApiError error) {
        return frame(
                OLDEST_VERSION,
                writer -> {
                    writer.writeBoolean(true);
                    DerivedCodec.writeApiError(writer, error);
                });
    }

    public static RemoteCall<?> decodeCall(byte[] bytes) throws UnreadableCall {
        try {
            BinaryReader reader = checked(bytes);
            if (!isKnown(reader.readByte())) {
                byte[] range = {OLDEST_VERSION, VERSION};
                throw new UnreadableCall(frame(REFUSAL, writer -> writer.writeRaw(range)));
            }
            RemoteCall<?> call = DerivedCodec.readRemoteCall(reader);
            reader.expectEnd();
            return call;
        } catch (MalformedEncodingException e) {
            throw new UnreadableCall(
                    encode(new ApiError.Serialization(unreadable("call", bytes, e))));
        }
    }

    /**
     * Reads the answer to a call, and calls one of the two. An answer that cannot be read, or that
     * does not fit the call, gives ServiceUnavailable.
     */
    public static <R extends RemoteAnswer> void deliver(
            RemoteCall<R> call, byte[] bytes, Consumer<R> answered, Consumer<ApiError> failed) {
        Runnable outcome;
        try {
            outcome = outcome(call, checked(bytes), answered, failed);
        } catch (MalformedEncodingException e) {
            ApiError error = new ApiError.ServiceUnavailable(unreadable("answer", bytes, e));
            outcome = () -> failed.accept(error);
        }
        outcome.run();
    }

    private static <R extends RemoteAnswer> Runnable outcome(
            RemoteCall<R> call,
            BinaryReader reader,
            Consumer<R> answered,
            Consumer<ApiError> failed) {
        int version = reader.readByte();
        if (version != REFUSAL && !isKnown(version)) {
            throw Fields.unknown("version", version);
        }
        if (version == REFUSAL || reader.readBoolean()) {
            ApiError error =
                    version == REFUSAL ? readRefusal(reader) : DerivedCodec.readApiError(reader);
            reader.expectEnd();
            return () -> failed.accept(error);
        }
        RemoteAnswer answer = DerivedCodec.readRemoteAnswer(reader);
        reader.expectEnd();
        if (!call.answerType().isInstance(answer)) {
            throw new MalformedEncodingException("it belongs to another kind of call");
        }
        return () -> answered.accept(call.answerType().cast(answer));
    }

    private static ApiError readRefusal(BinaryReader reader) {
        return new ApiError.ServiceUnavailable(
                ("The other region has the link versions %d to %d, and this one has %d to %d;"
                                + " upgrade the older cluster")
                        .formatted(reader.readByte(), reader.readByte(), OLDEST_VERSION, VERSION));
    }

    private static String unreadable(String what, byte[] bytes, MalformedEncodingException e) {
        return "A region with link version %d cannot read this %s of link version %d: %s"
                .formatted(VERSION, what, bytes.length == 0 ? 0 : bytes[0] & 0xff, e.getMessage());
    }

    private static boolean isKnown(int version) {
        return version >= OLDEST_VERSION && version <= VERSION;
    }

    private static byte[] frame(int version, Consumer<BinaryWriter> content) {
        BinaryWriter writer = new BinaryWriter();
        writer.writeByte(version);
        content.accept(writer);
        writer.writeFixed32(FrameChecksum.of(version, writer.unsafeArray(), 1, writer.size() - 1));
        return writer.finish();
    }

    /** Returns a reader of all but the checksum. */
    private static BinaryReader checked(byte[] bytes) {
        int end = bytes.length - Integer.BYTES;
        if (end < 1
                || new BinaryReader(bytes, end, bytes.length).readFixed32()
                        != FrameChecksum.of(bytes[0], bytes, 1, end - 1)) {
            throw new MalformedEncodingException("its checksum is wrong");
        }
        return new BinaryReader(bytes, 0, end);
    }
}
