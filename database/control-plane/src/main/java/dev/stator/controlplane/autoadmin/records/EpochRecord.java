package dev.stator.controlplane.autoadmin.records;

import dev.stator.controlplane.autoadmin.records.EarlierEpoch.LastSeen;
import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.Bytes;
import dev.stator.model.Item;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.key.PlacementKey;
import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.RestorableSpans.Loss;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The epoch of the archive, as the system group holds it.
 *
 * @param version rises with every change; zero while the cluster has never archived
 * @param cause why the epoch before this one was left; empty for a cluster's first
 * @param hasManifest whether the epoch is known to have one, so that its absence is a loss
 * @param tokens the fencing tokens of the last terms in this epoch, the latest last
 * @param earlier the earlier epochs, the oldest first. They and {@code seen} are recorded from
 *     feature level 10 on
 * @param lost one loss for each table that has one in any epoch, up to a bound, from level 10 on.
 *     They are reported until a term has read the archive
 */
public record EpochRecord(
        long version,
        long epoch,
        long sinceMillis,
        String cause,
        boolean hasManifest,
        List<Long> tokens,
        LastSeen seen,
        List<EarlierEpoch> earlier,
        List<Loss> lost) {
    /** After this many terms in a row without a manifest, the next one begins a new epoch. */
    static final int TOKENS_MAX = 512;

    // These bounds keep the record within one item.
    private static final int LOST_MAX = 200;
    private static final int CAUSE_LENGTH_MAX = 200;

    /**
     * The padding at the end of the history. Builds of feature level 10 keep readings of their
     * clock there, and require the bytes.
     */
    private static final int UNUSED_BYTES = 41;

    public static final EpochRecord NONE =
            new EpochRecord(0, 0, 0, "", false, List.of(), LastSeen.NEVER, List.of(), List.of());

    private static final AttributeValue.S KIND = new AttributeValue.S("archive");
    private static final AttributeValue.S NAME = new AttributeValue.S("epoch");
    private static final String EPOCH = "Epoch";
    private static final String SINCE = "SinceMillis";
    private static final String CAUSE = "Cause";
    private static final String HAS_MANIFEST = "HasManifest";
    private static final String TOKENS = "Tokens";
    private static final String HISTORY = "History";

    public static final PlacementKey KEY = PlacementKey.of(KIND, NAME);

    static final RecordFormat<EpochRecord> FORMAT =
            new RecordFormat<>(
                    KEY,
                    NONE,
                    EpochRecord::decode,
                    EpochRecord::encode,
                    record -> SystemItems.hasVersion(record.version()));

    public EpochRecord {
        tokens = List.copyOf(tokens);
        earlier = List.copyOf(earlier);
    }

    public boolean exists() {
        return version > 0;
    }

    /** Returns the next version, in which one more term continues the epoch. */
    public EpochRecord continuedBy(long token) {
        List<Long> known =
                new ArrayList<>(
                        tokens.subList(Math.max(0, tokens.size() + 1 - TOKENS_MAX), tokens.size()));
        known.add(token);
        return next(hasManifest, known);
    }

    /** Returns the next version, with a new epoch that is named after its first token. */
    public EpochRecord begunBy(long token, long nowMillis, String why) {
        return new EpochRecord(
                version + 1,
                token,
                nowMillis,
                why,
                false,
                List.of(token),
                LastSeen.NEVER,
                earlier,
                lost);
    }

    /** Returns the next version, which knows of a manifest. */
    public EpochRecord withManifest() {
        return next(true, tokens);
    }

    /** Returns the same version with another history. */
    public EpochRecord with(LastSeen next, List<EarlierEpoch> before) {
        return with(next, before, lost);
    }

    /**
     * Returns the same version with these tables' losses. Each table keeps the loss that was
     * recorded first.
     */
    public EpochRecord withLost(List<Loss> losses) {
        Map<TableId, Loss> first = new TreeMap<>();
        losses.forEach(loss -> first.putIfAbsent(loss.table(), loss));
        lost.forEach(loss -> first.replace(loss.table(), loss));
        return with(seen, earlier, first.values().stream().limit(LOST_MAX).toList());
    }

    private EpochRecord with(LastSeen next, List<EarlierEpoch> old, List<Loss> all) {
        return new EpochRecord(
                version, epoch, sinceMillis, cause, hasManifest, tokens, next, old, all);
    }

    private static void write(Loss loss, BinaryWriter out) {
        out.writeVarint(loss.table().value());
        out.writeFixed64(loss.fromMicros());
        out.writeFixed64(loss.toMicros());
        out.writeString(
                loss.cause().substring(0, Math.min(loss.cause().length(), CAUSE_LENGTH_MAX)));
    }

    private static Loss readLoss(BinaryReader in) {
        return new Loss(
                new TableId(in.readVarint()), in.readFixed64(), in.readFixed64(), in.readString());
    }

    /** Returns the next version. */
    public EpochRecord next() {
        return next(hasManifest, tokens);
    }

    private EpochRecord next(boolean has, List<Long> known) {
        return new EpochRecord(
                version + 1, epoch, sinceMillis, cause, has, known, seen, earlier, lost);
    }

    private Item encode(String writeId) {
        AttributesBuilder item = new AttributesBuilder();
        item.put(SystemItems.PARTITION_KEY, KIND);
        item.put(SystemItems.SORT_KEY, NAME);
        item.put(EPOCH, SystemItems.number(epoch));
        item.put(SINCE, SystemItems.number(sinceMillis));
        item.put(CAUSE, new AttributeValue.S(cause));
        item.put(HAS_MANIFEST, new AttributeValue.Bool(hasManifest));
        item.put(
                TOKENS,
                new AttributeValue.L(
                        tokens.stream().<AttributeValue>map(SystemItems::number).toList()));
        if (!seen.equals(LastSeen.NEVER) || !earlier.isEmpty() || !lost.isEmpty()) {
            BinaryWriter out = new BinaryWriter();
            seen.write(out);
            out.writeVarint(earlier.size());
            earlier.forEach(each -> each.write(out));
            out.writeVarint(lost.size());
            lost.forEach(each -> write(each, out));
            out.writeRaw(new byte[UNUSED_BYTES]);
            item.put(HISTORY, new AttributeValue.B(out.toBytes()));
        }
        item.put(SystemItems.RECORD_VERSION, SystemItems.number(version));
        item.put(SystemItems.WRITE_ID, new AttributeValue.S(writeId));
        return item.toItem();
    }

    public static EpochRecord decode(Item item) {
        LastSeen seen = LastSeen.NEVER;
        List<EarlierEpoch> earlier = List.of();
        List<Loss> lost = List.of();

        if (item.get(HISTORY) instanceof AttributeValue.B(Bytes bytes)) {
            BinaryReader in = new BinaryReader(bytes);
            seen = LastSeen.read(in);
            earlier = Stream.generate(() -> EarlierEpoch.read(in)).limit(in.readCount(1)).toList();
            lost = Stream.generate(() -> readLoss(in)).limit(in.readCount(1)).toList();
            in.skip(UNUSED_BYTES);
            in.expectEnd();
        }
        return new EpochRecord(
                SystemItems.number(item, SystemItems.RECORD_VERSION),
                SystemItems.number(item, EPOCH),
                SystemItems.number(item, SINCE),
                SystemItems.string(item, CAUSE),
                item.get(HAS_MANIFEST) instanceof AttributeValue.Bool(boolean has) && has,
                SystemItems.list(item, TOKENS).stream()
                        .map(token -> SystemItems.number(TOKENS, token))
                        .toList(),
                seen,
                earlier,
                lost);
    }
}
