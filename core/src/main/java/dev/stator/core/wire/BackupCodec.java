package dev.stator.core.wire;

import dev.stator.core.jobs.TableMoment;
import dev.stator.core.wire.AdminMessage.AdminRequest;
import dev.stator.core.wire.AdminMessage.AdminResponse;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.table.OldEpoch;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableId;
import java.util.List;
import java.util.Optional;

/**
 * Encodes the part of {@link AdminCodec}'s messages that is about backups. The system group stores
 * a backup in this encoding too.
 */
public final class BackupCodec {
    static final int REQUEST = 100;
    static final int BACKUPS = 100;
    static final int LOSSES = 101;

    private static final int CREATE = 1;
    private static final int DESCRIBE = 2;
    private static final int LIST = 3;
    private static final int DELETE = 4;
    private static final int RESTORE = 5;
    private static final int LIST_LOSSES = 6;
    private static final int ACCEPT_LOSS = 7;

    private static final int CREATING = 1;
    private static final int AVAILABLE = 2;
    private static final int FAILED = 3;
    private static final int LOST = 4;
    private static final int GIVEN_UP = 5;

    private static final EnumCode<Backup.Type> TYPES =
            EnumCode.of(List.of(Backup.Type.USER, Backup.Type.SYSTEM));
    private static final EnumCode<LossListing.Kind> KINDS =
            EnumCode.of(
                    List.of(
                            LossListing.Kind.BACKUP,
                            LossListing.Kind.WINDOW,
                            LossListing.Kind.SHORT_BACKUP));

    private BackupCodec() {}

    static void write(BinaryWriter writer, AdminRequest.AboutBackups request) {
        writer.writeByte(REQUEST);
        switch (request) {
            case AdminRequest.CreateBackup create -> {
                writer.writeByte(CREATE);
                writer.writeString(create.accountId());
                writer.writeString(create.tableName());
                writer.writeString(create.name());
            }
            case AdminRequest.DescribeBackup(Backup.Key key) -> {
                writer.writeByte(DESCRIBE);
                writeKey(writer, key);
            }
            case AdminRequest.ListBackups(String accountId, BackupQuery query) -> {
                writer.writeByte(LIST);
                writer.writeString(accountId);
                Fields.writeOptional(writer, query.tableName(), BinaryWriter::writeString);
                Fields.writeList(writer, query.types(), TYPES::write);
                writer.writeZigzag(query.fromMillis());
                writer.writeZigzag(query.beforeMillis());
                Fields.writeOptional(writer, query.startAfter(), BackupCodec::writeKey);
                writer.writeZigzag(query.limit());
            }
            case AdminRequest.DeleteBackup(Backup.Key key) -> {
                writer.writeByte(DELETE);
                writeKey(writer, key);
            }
            case AdminRequest.RestoreBackup(Backup.Key key, TableDescriptor target) -> {
                writer.writeByte(RESTORE);
                writeKey(writer, key);
                Fields.writeTable(writer, target);
            }
            case AdminRequest.ListLosses(int limit) -> {
                writer.writeByte(LIST_LOSSES);
                writer.writeZigzag(limit);
            }
            case AdminRequest.AcceptLoss(String id) -> {
                writer.writeByte(ACCEPT_LOSS);
                writer.writeString(id);
            }
        }
    }

    static AdminRequest readRequest(BinaryReader reader) {
        int kind = reader.readByte();
        return switch (kind) {
            case CREATE ->
                    new AdminRequest.CreateBackup(
                            reader.readString(), reader.readString(), reader.readString());
            case DESCRIBE -> new AdminRequest.DescribeBackup(readKey(reader));
            case LIST ->
                    new AdminRequest.ListBackups(
                            reader.readString(),
                            new BackupQuery(
                                    Fields.readOptional(reader, BinaryReader::readString),
                                    Fields.readList(reader, 1, TYPES::read),
                                    reader.readZigzag(),
                                    reader.readZigzag(),
                                    Fields.readOptional(reader, BackupCodec::readKey),
                                    reader.readZigzag32()));
            case DELETE -> new AdminRequest.DeleteBackup(readKey(reader));
            case RESTORE ->
                    new AdminRequest.RestoreBackup(readKey(reader), Fields.readTable(reader));
            case LIST_LOSSES -> new AdminRequest.ListLosses(reader.readZigzag32());
            case ACCEPT_LOSS -> new AdminRequest.AcceptLoss(reader.readString());
            default -> throw Fields.unknown("kind of request about backups", kind);
        };
    }

    static void write(BinaryWriter writer, AdminResponse.Backups backups) {
        writer.writeByte(BACKUPS);
        Fields.writeList(writer, backups.backups(), BackupCodec::writeBackup);
        writer.writeBoolean(backups.more());
    }

    static AdminResponse readBackups(BinaryReader reader) {
        return new AdminResponse.Backups(
                Fields.readList(reader, 1, BackupCodec::readBackup), reader.readBoolean());
    }

    static void write(BinaryWriter writer, LossListing listing) {
        writer.writeByte(LOSSES);
        writer.writeVarint(listing.backups());
        writer.writeVarint(listing.windows());
        writer.writeVarint(listing.shortBackups());
        writer.writeBoolean(listing.isComplete());
        Fields.writeList(writer, listing.losses(), BackupCodec::writeLoss);
    }

    private static void writeLoss(BinaryWriter writer, LossListing.Loss loss) {
        KINDS.write(writer, loss.kind());
        writer.writeString(loss.id());
        writer.writeString(loss.accountId());
        writer.writeString(loss.tableName());
        writer.writeString(loss.detail());
    }

    static LossListing readLosses(BinaryReader reader) {
        return new LossListing(
                reader.readVarint(),
                reader.readVarint(),
                reader.readVarint(),
                reader.readBoolean(),
                Fields.readList(reader, 5, BackupCodec::readLoss));
    }

    private static LossListing.Loss readLoss(BinaryReader in) {
        return new LossListing.Loss(
                KINDS.read(in), in.readString(), in.readString(), in.readString(), in.readString());
    }

    public static void writeBackup(BinaryWriter writer, Backup backup) {
        writer.writeString(backup.id());
        writer.writeString(backup.name());
        TYPES.write(writer, backup.type());
        Fields.writeTable(writer, backup.table());
        Fields.writeContents(writer, backup.contents());
        writer.writeZigzag(backup.createdMillis());
        switch (backup.state()) {
            case Backup.Creating(Optional<TableMoment> moment) -> {
                writer.writeByte(CREATING);
                Fields.writeOptional(writer, moment, BackupCodec::writeMoment);
            }
            case Backup.Available(TableMoment moment) -> {
                writer.writeByte(AVAILABLE);
                writeMoment(writer, moment);
            }
            case Backup.Failed(String reason) -> {
                writer.writeByte(FAILED);
                writer.writeString(reason);
            }
            case Backup.Lost(Optional<TableMoment> moment, String cause) -> {
                writer.writeByte(LOST);
                Fields.writeOptional(writer, moment, BackupCodec::writeMoment);
                writer.writeString(cause);
            }
            case Backup.GivenUp(String cause, long sinceMillis) -> {
                writer.writeByte(GIVEN_UP);
                writer.writeString(cause);
                writer.writeZigzag(sinceMillis);
            }
        }
    }

    public static Backup readBackup(BinaryReader reader) {
        return new Backup(
                reader.readString(),
                reader.readString(),
                TYPES.read(reader),
                Fields.readTable(reader),
                Fields.readContents(reader),
                reader.readZigzag(),
                readState(reader));
    }

    private static Backup.State readState(BinaryReader reader) {
        int kind = reader.readByte();
        return switch (kind) {
            case CREATING ->
                    new Backup.Creating(Fields.readOptional(reader, BackupCodec::readMoment));
            case AVAILABLE -> new Backup.Available(readMoment(reader));
            case FAILED -> new Backup.Failed(reader.readString());
            case LOST ->
                    new Backup.Lost(
                            Fields.readOptional(reader, BackupCodec::readMoment),
                            reader.readString());
            case GIVEN_UP -> new Backup.GivenUp(reader.readString(), reader.readZigzag());
            default -> throw Fields.unknown("state of a backup", kind);
        };
    }

    private static void writeMoment(BinaryWriter writer, TableMoment moment) {
        Fields.writeOptional(
                writer,
                moment.old(),
                (out, old) -> {
                    out.writeString(old.place());
                    out.writeString(old.cluster());
                    out.writeZigzag(old.epoch());
                });
        writer.writeZigzag(moment.epoch());
        writer.writeVarint(moment.table().value());
        writer.writeZigzag(moment.atMicros());
    }

    private static TableMoment readMoment(BinaryReader reader) {
        return new TableMoment(
                Fields.readOptional(
                        reader,
                        in -> new OldEpoch(in.readString(), in.readString(), in.readZigzag())),
                reader.readZigzag(),
                new TableId(reader.readVarint()),
                reader.readZigzag());
    }

    private static void writeKey(BinaryWriter writer, Backup.Key key) {
        writer.writeString(key.accountId());
        writer.writeString(key.tableName());
        writer.writeString(key.id());
    }

    private static Backup.Key readKey(BinaryReader reader) {
        return new Backup.Key(reader.readString(), reader.readString(), reader.readString());
    }
}
