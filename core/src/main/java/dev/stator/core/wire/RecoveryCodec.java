package dev.stator.core.wire;

import dev.stator.core.wire.AdminMessage.AdminRequest;
import dev.stator.core.wire.AdminMessage.AdminResponse;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.table.TableId;
import dev.stator.model.table.TableIdentity;

/**
 * Encodes the part of {@link AdminCodec}'s messages that is about point-in-time recovery and jobs.
 */
final class RecoveryCodec {
    private static final int DESCRIBE_RECOVERY = 40;
    private static final int CHANGE_RECOVERY = 41;
    private static final int RESTORE_TABLE = 42;
    private static final int RESTORE_ARCHIVED_TABLE = 43;
    private static final int LIST_JOBS = 44;
    private static final int CANCEL_JOB = 45;

    static final int RECOVERY = 40;
    static final int JOBS = 41;

    private RecoveryCodec() {}

    static void write(BinaryWriter writer, AdminRequest.AboutRecovery request) {
        switch (request) {
            case AdminRequest.DescribeRecovery(var accountId, var tableName) -> {
                writer.writeByte(DESCRIBE_RECOVERY);
                writer.writeString(accountId);
                writer.writeString(tableName);
            }
            case AdminRequest.ChangeRecovery(var accountId, var tableName, int periodDays) -> {
                writer.writeByte(CHANGE_RECOVERY);
                writer.writeString(accountId);
                writer.writeString(tableName);
                writer.writeVarint(periodDays);
            }
            case AdminRequest.RestoreTable(var source, var target, var atMillis) -> {
                writer.writeByte(RESTORE_TABLE);
                writer.writeString(source.accountId());
                writer.writeString(source.name());
                writer.writeVarint(source.id().value());
                writer.writeZigzag(source.createdAtMillis());
                Fields.writeTable(writer, target);
                Fields.writeOptional(writer, atMillis, BinaryWriter::writeZigzag);
            }
            case AdminRequest.RestoreArchivedTable restore -> {
                writer.writeByte(RESTORE_ARCHIVED_TABLE);
                writer.writeString(restore.accountId());
                writer.writeString(restore.tableName());
                writer.writeString(restore.targetName());
                writer.writeZigzag(restore.atMillis());
            }
        }
    }

    static void write(BinaryWriter writer, AdminRequest.AboutJobs request) {
        switch (request) {
            case AdminRequest.ListJobs _ -> writer.writeByte(LIST_JOBS);
            case AdminRequest.CancelJob(long id) -> {
                writer.writeByte(CANCEL_JOB);
                writer.writeVarint(id);
            }
        }
    }

    static boolean isRequest(int kind) {
        return DESCRIBE_RECOVERY <= kind && kind <= CANCEL_JOB;
    }

    static AdminRequest readRequest(int kind, BinaryReader reader) {
        return switch (kind) {
            case DESCRIBE_RECOVERY ->
                    new AdminRequest.DescribeRecovery(reader.readString(), reader.readString());
            case CHANGE_RECOVERY ->
                    new AdminRequest.ChangeRecovery(
                            reader.readString(), reader.readString(), reader.readVarint32());
            case RESTORE_TABLE ->
                    new AdminRequest.RestoreTable(
                            new TableIdentity(
                                    reader.readString(),
                                    reader.readString(),
                                    new TableId(reader.readVarint()),
                                    reader.readZigzag()),
                            Fields.readTable(reader),
                            Fields.readOptional(reader, BinaryReader::readZigzag));
            case RESTORE_ARCHIVED_TABLE ->
                    new AdminRequest.RestoreArchivedTable(
                            reader.readString(),
                            reader.readString(),
                            reader.readString(),
                            reader.readZigzag());
            case LIST_JOBS -> new AdminRequest.ListJobs();
            case CANCEL_JOB -> new AdminRequest.CancelJob(reader.readVarint());
            default -> throw Fields.unknown("kind of admin request", kind);
        };
    }

    static void write(BinaryWriter writer, AdminResponse.Recovery recovery) {
        writer.writeByte(RECOVERY);
        writer.writeVarint(recovery.periodDays());
        writer.writeZigzag(recovery.earliestMillis());
        writer.writeZigzag(recovery.latestMillis());
    }

    static AdminResponse readRecovery(BinaryReader reader) {
        return new AdminResponse.Recovery(
                reader.readVarint32(), reader.readZigzag(), reader.readZigzag());
    }

    static void write(BinaryWriter writer, AdminResponse.Jobs jobs) {
        writer.writeByte(JOBS);
        Fields.writeList(writer, jobs.jobs(), Job::write);
    }

    static AdminResponse readJobs(BinaryReader reader) {
        return new AdminResponse.Jobs(Fields.readList(reader, Job.BYTES_MIN, Job::read));
    }
}
