package dev.stator.core.wire;

import dev.stator.core.jobs.FileProgress;
import dev.stator.core.jobs.JobProgress;
import dev.stator.core.transfer.TransferSpec;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import java.util.List;
import java.util.Optional;

/**
 * Long work of the cluster that survives the death of any process. The system group stores a job in
 * the encoding of messages.
 *
 * @param id from the numbers of tables, so it is never used again. A restore has that of its target
 * @param endedMillis zero until it ends
 * @param detail what it does at present, why it waits, or why it has failed
 */
public record Job(
        long id,
        Subject subject,
        long startedMillis,
        long endedMillis,
        State state,
        JobProgress progress,
        String detail) {
    /** The longest detail. A longer one is cut. */
    static final int DETAIL_LENGTH_MAX = 500;

    /** The identifier, the subject's kind, two times, the state, the progress and the detail. */
    static final int BYTES_MIN = 9;

    private static final int RESTORE = 1;
    private static final int EXPORT = 2;
    private static final int IMPORT = 3;
    private static final EnumCode<State> STATES =
            EnumCode.of(
                    List.of(
                            State.RUNNING,
                            State.WAITING,
                            State.DONE,
                            State.FAILED,
                            State.CANCELLED));

    public Job {
        if (detail.codePointCount(0, detail.length()) > DETAIL_LENGTH_MAX) {
            detail =
                    detail.substring(0, detail.offsetByCodePoints(0, DETAIL_LENGTH_MAX - 3))
                            + "...";
        }
    }

    /** The kinds of jobs. */
    public sealed interface Subject {
        String accountId();
    }

    /** Fills a new table with the items that another one had at a moment. */
    public record Restoring(String accountId, String sourceName, String targetName, long atMillis)
            implements Subject {}

    /** Exports a table to a bucket, or imports one from there. */
    public record Transferring(
            TransferSpec.Kind kind, String accountId, String tableName, String bucket)
            implements Subject {}

    /** The state of a job. */
    public enum State {
        RUNNING,
        /** It has met an obstacle that may pass. This state is reported, and never stored. */
        WAITING,
        DONE,
        FAILED,
        CANCELLED
    }

    public static Job started(long id, Subject subject, long startedMillis) {
        return new Job(id, subject, startedMillis, 0, State.RUNNING, JobProgress.NONE, "");
    }

    public boolean hasEnded() {
        return state != State.RUNNING && state != State.WAITING;
    }

    public Job at(JobProgress reached) {
        return new Job(id, subject, startedMillis, endedMillis, state, reached, detail);
    }

    public Job in(State present, String why) {
        return new Job(id, subject, startedMillis, endedMillis, present, progress, why);
    }

    /** Returns the job after its end. It keeps its counts and drops the key of its checkpoint. */
    public Job ended(State outcome, String why, long nowMillis) {
        JobProgress counts =
                new JobProgress(
                        Optional.empty(),
                        progress.items(),
                        progress.sizeBytes(),
                        progress.files().withoutPosition());
        return new Job(id, subject, startedMillis, nowMillis, outcome, counts, why);
    }

    public static void write(BinaryWriter writer, Job job) {
        writer.writeVarint(job.id);
        switch (job.subject) {
            case Transferring transfer -> {
                writer.writeByte(transfer.kind() == TransferSpec.Kind.EXPORT ? EXPORT : IMPORT);
                writer.writeString(transfer.accountId());
                writer.writeString(transfer.tableName());
                writer.writeString(transfer.bucket());
            }
            case Restoring restoring -> {
                writer.writeByte(RESTORE);
                writer.writeString(restoring.accountId());
                writer.writeString(restoring.sourceName());
                writer.writeString(restoring.targetName());
                writer.writeZigzag(restoring.atMillis());
            }
        }
        writer.writeZigzag(job.startedMillis);
        writer.writeZigzag(job.endedMillis);
        STATES.write(writer, job.state);
        Fields.writeOptional(writer, job.progress.after(), Fields::writeKey);
        writer.writeVarint(job.progress.items());
        writer.writeVarint(job.progress.sizeBytes());
        writeFiles(writer, job.progress.files());
        writer.writeString(job.detail);
    }

    public static Job read(BinaryReader reader) {
        return new Job(
                reader.readVarint(),
                readSubject(reader),
                reader.readZigzag(),
                reader.readZigzag(),
                STATES.read(reader),
                new JobProgress(
                        Fields.readOptional(reader, Fields::readKey),
                        reader.readVarint(),
                        reader.readVarint(),
                        readFiles(reader)),
                reader.readString());
    }

    private static void writeFiles(BinaryWriter writer, FileProgress files) {
        FileProgress.Position position = files.position();
        writer.writeVarint(files.files());
        writer.writeString(position.key());
        writer.writeString(position.version());
        writer.writeVarint(position.records());
        writer.writeVarint(position.bytesBefore());
        writer.writeVarint(position.bytesRead());
        writer.writeVarint(position.bytesTotal());
        writer.writeVarint(files.textBytes());
        writer.writeVarint(files.errors());
        writer.writeString(files.firstError());
    }

    private static FileProgress readFiles(BinaryReader reader) {
        return new FileProgress(
                reader.readVarint(),
                new FileProgress.Position(
                        reader.readString(),
                        reader.readString(),
                        reader.readVarint(),
                        reader.readVarint(),
                        reader.readVarint(),
                        reader.readVarint()),
                reader.readVarint(),
                reader.readVarint(),
                reader.readString());
    }

    private static Subject readSubject(BinaryReader reader) {
        int kind = reader.readByte();
        if (kind == EXPORT || kind == IMPORT) {
            return new Transferring(
                    kind == EXPORT ? TransferSpec.Kind.EXPORT : TransferSpec.Kind.IMPORT,
                    reader.readString(),
                    reader.readString(),
                    reader.readString());
        }
        if (kind != RESTORE) {
            throw Fields.unknown("kind of job", kind);
        }
        return new Restoring(
                reader.readString(), reader.readString(), reader.readString(), reader.readZigzag());
    }
}
