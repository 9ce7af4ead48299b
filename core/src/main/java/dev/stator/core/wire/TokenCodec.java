package dev.stator.core.wire;

import dev.stator.core.wire.TokenMessage.AskTokens;
import dev.stator.core.wire.TokenMessage.BucketId;
import dev.stator.core.wire.TokenMessage.Claim;
import dev.stator.core.wire.TokenMessage.Grant;
import dev.stator.core.wire.TokenMessage.GrantTokens;
import dev.stator.core.wire.TokenMessage.Recollection;
import dev.stator.core.wire.TokenMessage.Terms;
import dev.stator.core.wire.TokenMessage.Usage;
import dev.stator.core.wire.TokenMessage.Want;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.error.ThrottlingReason.Access;
import dev.stator.model.table.TableId;

/** Encodes {@link TokenMessage}s. Units are finite IEEE 754 doubles of eight bytes. */
final class TokenCodec {
    private static final int ASK = 1;
    private static final int GRANT = 2;

    private static final int CLAIM_BYTES_MIN = 9 * Double.BYTES;
    private static final int GRANT_BYTES_MIN = 3 * Double.BYTES;

    /** Far above any rate, and far enough below the largest double that sums stay finite. */
    private static final double UNITS_MAX = 1e30;

    private TokenCodec() {}

    static void write(BinaryWriter writer, TokenMessage message) {
        switch (message) {
            case AskTokens(long callId, var claims) -> {
                writer.writeByte(ASK);
                writer.writeVarint(callId);
                Fields.writeList(writer, claims, TokenCodec::writeClaim);
            }
            case GrantTokens(long callId, var grants) -> {
                writer.writeByte(GRANT);
                writer.writeVarint(callId);
                Fields.writeList(writer, grants, TokenCodec::writeGrant);
            }
        }
    }

    static TokenMessage read(BinaryReader reader) {
        int kind = reader.readByte();
        return switch (kind) {
            case ASK ->
                    new AskTokens(
                            reader.readVarint(),
                            Fields.readList(reader, CLAIM_BYTES_MIN, TokenCodec::readClaim));
            case GRANT ->
                    new GrantTokens(
                            reader.readVarint(),
                            Fields.readList(reader, GRANT_BYTES_MIN, TokenCodec::readGrant));
            default -> throw Fields.unknown("kind of message about tokens", kind);
        };
    }

    private static void writeClaim(BinaryWriter writer, Claim claim) {
        writer.writeVarint(claim.bucket().owner().value());
        writer.writeBoolean(claim.bucket().access() == Access.WRITE);
        writeUnits(writer, claim.terms().unitsPerSecond());
        writeUnits(writer, claim.terms().capacityUnits());
        writer.writeBoolean(claim.terms().growsWithPeaks());
        Fields.writeOptional(writer, claim.last().toldBy(), Fields::writeNode);
        writeUnits(writer, claim.last().balanceUnits());
        writeUnits(writer, claim.usage().spentUnits());
        writeUnits(writer, claim.usage().demandPerSecond());
        writeUnits(writer, claim.usage().consumedPerSecond());
        writer.writeBoolean(claim.usage().isCrowded());
        writeUnits(writer, claim.want().units());
        writeUnits(writer, claim.want().waitingUnits());
        writeUnits(writer, claim.want().requestUnits());
    }

    private static Claim readClaim(BinaryReader reader) {
        return new Claim(
                new BucketId(
                        new TableId(reader.readVarint()),
                        reader.readBoolean() ? Access.WRITE : Access.READ),
                new Terms(readUnits(reader), readUnits(reader), reader.readBoolean()),
                new Recollection(Fields.readOptional(reader, Fields::readNode), readSigned(reader)),
                new Usage(
                        readSigned(reader),
                        readUnits(reader),
                        readUnits(reader),
                        reader.readBoolean()),
                new Want(readUnits(reader), readUnits(reader), readUnits(reader)));
    }

    private static void writeGrant(BinaryWriter writer, Grant grant) {
        writeUnits(writer, grant.units());
        writer.writeBoolean(grant.isScarce());
        writeUnits(writer, grant.share());
        writeUnits(writer, grant.balanceUnits());
    }

    private static Grant readGrant(BinaryReader reader) {
        return new Grant(
                readUnits(reader), reader.readBoolean(), readUnits(reader), readSigned(reader));
    }

    static void writeUnits(BinaryWriter writer, double units) {
        writer.writeFixed64(Double.doubleToLongBits(units));
    }

    static double readSigned(BinaryReader reader) {
        double units = Double.longBitsToDouble(reader.readFixed64());
        if (Double.isNaN(units) || Math.abs(units) > UNITS_MAX) {
            throw new MalformedEncodingException("not a number of units: " + units);
        }
        return units;
    }

    static double readUnits(BinaryReader reader) {
        double units = readSigned(reader);
        if (units < 0) {
            throw new MalformedEncodingException("a negative number of units: " + units);
        }
        return units;
    }
}
