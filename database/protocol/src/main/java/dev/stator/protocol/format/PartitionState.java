package dev.stator.protocol.format;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.protocol.scrub.ScrubState;
import dev.stator.replication.Ballot;
import dev.stator.replication.Configuration;
import dev.stator.replication.NodeId;
import java.util.Optional;

/**
 * What a replica of a partition must know besides its items. It goes into the store with the
 * applied position in every batch ({@code StoreBatch.state}), so that it is always that of the
 * position; it follows from the log alone, so that all replicas have the same.
 *
 * <pre>
 * version(1) ballot-round(8) ballot-owner(16) max-delete-timestamp(8)          version 1
 *     own-rows(1) recorded-bytes(varint) truncated-lsn(varint) truncated-bytes(varint) version 2
 *     configuration: lsn(varint) ballot-round(8) ballot-owner(16) bytes(length, bytes)  version 3
 *     the same with (0 | 1 configuration), and then a SplitHistory                      version 4
 *     the same, and then rows-to-lsn(varint)                                          version 5
 *     the same, and then a ScrubState                                                 version 6
 *     the same, and then timestamp-bound(8)                                           version 7
 * </pre>
 *
 * Each version is written only where the one before would not do: version 2 for tables with global
 * secondary indexes, and for such indexes; version 3 for groups whose members were changed; version
 * 4 for partitions that were asked to split; version 5 where change records are read from the log;
 * version 6 once a scrub has begun; version 7 once the timestamps are bounded.
 *
 * @param appliedBallot of the entry at the applied position; with the LSN it names the entry
 * @param maxDeleteMicros the latest timestamp of a delete in the partition, in microseconds since
 *     1970; zero where nothing was ever deleted. It stands for the timestamps of all items that are
 *     deleted (ATC'23, section 3.3).
 * @param records the accounting of change records
 * @param configuration in force at the applied position; none where the group has its initial
 *     members
 * @param timestampBoundMicros no item has a later timestamp; {@link #UNBOUNDED} until the log has a
 *     {@link Command.TimestampsBounded}
 */
public record PartitionState(
        Ballot appliedBallot,
        long maxDeleteMicros,
        ChangeRecords records,
        Optional<Configuration> configuration,
        SplitHistory splits,
        ScrubState scrub,
        long timestampBoundMicros) {
    public static final long UNBOUNDED = Long.MAX_VALUE;

    private static final int VERSION = 1;
    private static final int VERSION_WITH_RECORDS = 2;
    private static final int VERSION_WITH_CONFIGURATION = 3;
    private static final int VERSION_WITH_SPLITS = 4;
    private static final int VERSION_WITH_RECORDS_IN_LOG = 5;
    private static final int VERSION_WITH_SCRUB = 6;
    private static final int VERSION_WITH_BOUND = 7;

    private static final int ENCODED_BYTES = 1 + 4 * Long.BYTES;

    /** The state of a replica that has applied nothing. */
    public static final PartitionState INITIAL = new PartitionState(Ballot.NONE, 0);

    /** The state of a group that was never scrubbed, and has no bound on its timestamps. */
    public PartitionState(
            Ballot appliedBallot,
            long maxDeleteMicros,
            ChangeRecords records,
            Optional<Configuration> configuration,
            SplitHistory splits) {
        this(
                appliedBallot,
                maxDeleteMicros,
                records,
                configuration,
                splits,
                ScrubState.NONE,
                UNBOUNDED);
    }

    /** Creates the state of a group that stores only items. */
    public PartitionState(Ballot appliedBallot, long maxDeleteMicros) {
        this(
                appliedBallot,
                maxDeleteMicros,
                ChangeRecords.NONE,
                Optional.empty(),
                SplitHistory.NONE);
    }

    /**
     * Accounts for a group's change records and its other rows (see {@link StoreKey}).
     *
     * @param ownRows whether it stores table metadata or feed positions
     * @param recordedBytes the cumulative size of all its change records
     * @param truncatedLsn the LSN up to which change records are removed
     * @param truncatedBytes the size of the removed ones
     * @param rowsToLsn change records up to this LSN are rows, and later ones are only in the log
     */
    public record ChangeRecords(
            boolean ownRows,
            long recordedBytes,
            long truncatedLsn,
            long truncatedBytes,
            long rowsToLsn) {
        /** The value of {@link #rowsToLsn} while the log has no {@link Command.RecordsInLog}. */
        public static final long ALL_IN_ROWS = Long.MAX_VALUE;

        public static final ChangeRecords NONE = new ChangeRecords(false, 0, 0, 0, ALL_IN_ROWS);

        /** Returns the size of the remaining change records. */
        public long bytes() {
            return recordedBytes - truncatedBytes;
        }

        /** Whether the next change record is in the log alone. */
        public boolean areInLog() {
            return rowsToLsn != ALL_IN_ROWS;
        }

        /**
         * Returns the LSN above which indexes may need the log, or {@code Long.MAX_VALUE} if they
         * need none of it.
         */
        public long neededAboveLsn() {
            return bytes() == 0 ? Long.MAX_VALUE : Math.max(truncatedLsn, rowsToLsn);
        }

        public ChangeRecords withOwnRows() {
            return ownRows
                    ? this
                    : new ChangeRecords(
                            true, recordedBytes, truncatedLsn, truncatedBytes, rowsToLsn);
        }

        /** Adds a record. If it is the only one, no index needs the log below it. */
        public ChangeRecords plus(long lsn, int bytes) {
            long truncatedTo = areInLog() && bytes() == 0 ? lsn - 1 : truncatedLsn;
            return new ChangeRecords(
                    ownRows, recordedBytes + bytes, truncatedTo, truncatedBytes, rowsToLsn);
        }

        public ChangeRecords truncated(long upToLsn, long upToBytes) {
            return new ChangeRecords(ownRows, recordedBytes, upToLsn, upToBytes, rowsToLsn);
        }

        public ChangeRecords inLogAbove(long lsn) {
            return new ChangeRecords(
                    ownRows, recordedBytes, truncatedLsn, truncatedBytes, Math.min(rowsToLsn, lsn));
        }
    }

    public byte[] encode() {
        BinaryWriter writer = new BinaryWriter(ENCODED_BYTES);
        int version = version();
        writer.writeByte(version);
        write(writer, appliedBallot);
        writer.writeFixed64(maxDeleteMicros);
        if (version >= VERSION_WITH_RECORDS) {
            writer.writeBoolean(records.ownRows());
            writer.writeVarint(records.recordedBytes());
            writer.writeVarint(records.truncatedLsn());
            writer.writeVarint(records.truncatedBytes());
        }
        if (version >= VERSION_WITH_SPLITS) {
            writer.writeBoolean(configuration.isPresent());
        }
        configuration.ifPresent(present -> {
            writer.writeVarint(present.lsn());
            write(writer, present.ballot());
            writer.writeBytes(present.encode());
        });
        if (version >= VERSION_WITH_SPLITS) {
            splits.write(writer);
        }
        if (version >= VERSION_WITH_RECORDS_IN_LOG) {
            writer.writeVarint(records.rowsToLsn());
        }
        if (version >= VERSION_WITH_SCRUB) {
            scrub.write(writer);
        }
        if (version >= VERSION_WITH_BOUND) {
            writer.writeFixed64(timestampBoundMicros);
        }
        return writer.toByteArray();
    }

    private int version() {
        if (timestampBoundMicros != UNBOUNDED) {
            return VERSION_WITH_BOUND;
        }
        if (!scrub.equals(ScrubState.NONE)) {
            return VERSION_WITH_SCRUB;
        }
        if (records.areInLog()) {
            return VERSION_WITH_RECORDS_IN_LOG;
        }
        if (!splits.equals(SplitHistory.NONE)) {
            return VERSION_WITH_SPLITS;
        }
        if (configuration.isPresent()) {
            return VERSION_WITH_CONFIGURATION;
        }
        return records.equals(ChangeRecords.NONE) ? VERSION : VERSION_WITH_RECORDS;
    }

    /**
     * Reads what {@link #encode} wrote; no bytes at all are the state of a replica that has applied
     * nothing.
     *
     * @throws MalformedEncodingException if it is not that
     */
    public static PartitionState decode(byte[] bytes) {
        if (bytes.length == 0) {
            return INITIAL;
        }
        BinaryReader reader = new BinaryReader(bytes);
        int version = reader.readByte();
        if (version < VERSION || version > VERSION_WITH_BOUND) {
            throw new MalformedEncodingException(
                    "unknown version of a replica's state: " + version);
        }
        Ballot appliedBallot = readBallot(reader);
        long maxDeleteMicros = reader.readFixed64();
        ChangeRecords records =
                version == VERSION
                        ? ChangeRecords.NONE
                        : new ChangeRecords(
                                reader.readBoolean(),
                                reader.readVarint(),
                                reader.readVarint(),
                                reader.readVarint(),
                                ChangeRecords.ALL_IN_ROWS);
        Optional<Configuration> configuration =
                version == VERSION_WITH_CONFIGURATION
                                || (version >= VERSION_WITH_SPLITS && reader.readBoolean())
                        ? Optional.of(readConfiguration(reader))
                        : Optional.empty();
        SplitHistory splits =
                version >= VERSION_WITH_SPLITS ? SplitHistory.read(reader) : SplitHistory.NONE;
        if (version >= VERSION_WITH_RECORDS_IN_LOG) {
            records = records.inLogAbove(reader.readVarint());
        }
        ScrubState scrub =
                version >= VERSION_WITH_SCRUB ? ScrubState.read(reader) : ScrubState.NONE;
        long boundMicros = version >= VERSION_WITH_BOUND ? reader.readFixed64() : UNBOUNDED;
        reader.expectEnd();
        return new PartitionState(
                appliedBallot, maxDeleteMicros, records, configuration, splits, scrub, boundMicros);
    }

    private static void write(BinaryWriter writer, Ballot ballot) {
        writer.writeFixed64(ballot.round());
        writer.writeFixed64(ballot.owner().high());
        writer.writeFixed64(ballot.owner().low());
    }

    private static Ballot readBallot(BinaryReader reader) {
        long round = reader.readFixed64();
        return new Ballot(round, new NodeId(reader.readFixed64(), reader.readFixed64()));
    }

    private static Configuration readConfiguration(BinaryReader reader) {
        long lsn = reader.readVarint();
        Ballot ballot = readBallot(reader);
        try {
            return Configuration.decode(lsn, ballot, reader.readByteArray());
        } catch (IllegalArgumentException e) {
            throw new MalformedEncodingException("not a configuration in a replica's state");
        }
    }
}
