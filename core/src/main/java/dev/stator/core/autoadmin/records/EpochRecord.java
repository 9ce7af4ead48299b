package dev.stator.core.autoadmin.records;

import dev.stator.model.AttributeValue;
import dev.stator.model.AttributesBuilder;
import dev.stator.model.Item;
import dev.stator.model.key.PlacementKey;
import java.util.ArrayList;
import java.util.List;

/**
 * The epoch of the archive, as the system group holds it.
 *
 * @param version rises with every change; zero while the cluster has never archived
 * @param cause why the epoch before this one was left; empty for a cluster's first
 * @param hasManifest whether the epoch is known to have one, so that its absence is a loss
 * @param tokens those of the last tenures in this epoch, the latest last
 */
public record EpochRecord(
        long version,
        long epoch,
        long sinceMillis,
        String cause,
        boolean hasManifest,
        List<Long> tokens) {
    /** After so many tenures in a row without a manifest, the next one begins a new epoch. */
    static final int TOKENS_MAX = 512;

    public static final EpochRecord NONE = new EpochRecord(0, 0, 0, "", false, List.of());

    private static final AttributeValue.S KIND = new AttributeValue.S("archive");
    private static final AttributeValue.S NAME = new AttributeValue.S("epoch");
    private static final String EPOCH = "Epoch";
    private static final String SINCE = "SinceMillis";
    private static final String CAUSE = "Cause";
    private static final String HAS_MANIFEST = "HasManifest";
    private static final String TOKENS = "Tokens";

    static final RecordFormat<EpochRecord> FORMAT =
            new RecordFormat<>(
                    PlacementKey.of(KIND, NAME),
                    NONE,
                    EpochRecord::decode,
                    EpochRecord::encode,
                    record -> SystemItems.hasVersion(record.version()));

    public EpochRecord {
        tokens = List.copyOf(tokens);
    }

    public boolean exists() {
        return version > 0;
    }

    /** Returns the next version, in which one more tenure continues the epoch. */
    public EpochRecord continuedBy(long token) {
        List<Long> known =
                new ArrayList<>(
                        tokens.subList(Math.max(0, tokens.size() + 1 - TOKENS_MAX), tokens.size()));
        known.add(token);
        return new EpochRecord(version + 1, epoch, sinceMillis, cause, hasManifest, known);
    }

    /** Returns the next version, with a new epoch that is named after its first token. */
    public EpochRecord begunBy(long token, long nowMillis, String why) {
        return new EpochRecord(version + 1, token, nowMillis, why, false, List.of(token));
    }

    /** Returns the next version, which knows of a manifest. */
    public EpochRecord withManifest() {
        return new EpochRecord(version + 1, epoch, sinceMillis, cause, true, tokens);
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
        item.put(SystemItems.RECORD_VERSION, SystemItems.number(version));
        item.put(SystemItems.WRITE_ID, new AttributeValue.S(writeId));
        return item.toItem();
    }

    private static EpochRecord decode(Item item) {
        return new EpochRecord(
                SystemItems.number(item, SystemItems.RECORD_VERSION),
                SystemItems.number(item, EPOCH),
                SystemItems.number(item, SINCE),
                SystemItems.string(item, CAUSE),
                item.get(HAS_MANIFEST) instanceof AttributeValue.Bool(boolean has) && has,
                SystemItems.list(item, TOKENS).stream()
                        .map(token -> SystemItems.number(TOKENS, token))
                        .toList());
    }
}
