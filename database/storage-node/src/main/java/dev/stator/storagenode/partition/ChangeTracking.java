package dev.stator.storagenode.partition;

import dev.stator.model.AttributesBuilder;
import dev.stator.model.Item;
import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.KeyAttribute;
import dev.stator.model.table.KeySchema;
import dev.stator.model.table.StreamViewType;
import dev.stator.model.table.TableDefinition;
import dev.stator.model.table.TableSettings;
import dev.stator.protocol.format.Command;
import dev.stator.protocol.format.Command.ExpiryMove;
import dev.stator.protocol.format.Command.StreamRecord;
import dev.stator.protocol.format.Command.VersionStamp;
import dev.stator.protocol.format.CommandCodec;
import dev.stator.protocol.format.EncodedCommand;
import dev.stator.protocol.format.TableMetadata;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Adds the stream record, the expiry time and the version to a write's command, as far as the table
 * needs them.
 *
 * @param viewType null if the table has no stream
 * @param expiry null if items do not expire
 * @param global null if the table is in one region
 */
record ChangeTracking(
        @Nullable KeySchema key,
        @Nullable StreamViewType viewType,
        @Nullable ExpiryRule expiry,
        GlobalTable.@Nullable Definition global) {
    static final ChangeTracking NONE = new ChangeTracking(null, null, null, null);

    static ChangeTracking of(@Nullable TableMetadata metadata) {
        if (metadata == null) {
            return NONE;
        }
        TableDefinition definition = metadata.definition();
        TableSettings.Stream stream = definition.stream();
        TableSettings.TimeToLive timeToLive = definition.timeToLive();
        return new ChangeTracking(
                definition.schema().key(),
                stream == null || !stream.enabled() ? null : stream.viewType(),
                timeToLive == null || !timeToLive.enabled()
                        ? null
                        : new ExpiryRule(timeToLive.attributeName()),
                definition.global());
    }

    boolean isNeeded() {
        return viewType != null || expiry != null || global != null;
    }

    /**
     * Returns the command with these additions, or unchanged if it needs none.
     *
     * @param stamp null if the table is in one region
     */
    byte[] command(
            byte[] change,
            @Nullable Item before,
            @Nullable Item after,
            boolean expired,
            @Nullable VersionStamp stamp) {
        Optional<VersionStamp> logged =
                Optional.ofNullable(stamp)
                        .map(this::forRemoteRegions)
                        .filter(it -> it.isLocal() || it.version().isDelete());
        Optional<StreamRecord> record = record(before, after, expired);
        ExpiryMove move = expiry == null ? ExpiryMove.NONE : expiry.move(before, after);
        if (record.isEmpty() && logged.isEmpty() && move.equals(ExpiryMove.NONE)) {
            return change;
        }
        byte[] command = encode(change, record, move, logged);
        if (command.length <= CommandCodec.COMMAND_BYTES_MAX || before == null) {
            return command;
        }
        // Two images whose stored form is several times their size do not fit into an entry, so
        // only the old keys are kept.
        return encode(
                change,
                record.map(full -> new StreamRecord(Optional.of(keysOf(before)), expired)),
                move,
                logged);
    }

    /** Without remote regions, no write is kept for sending. */
    private VersionStamp forRemoteRegions(VersionStamp stamp) {
        return global != null && global.remoteIds().isEmpty()
                ? new VersionStamp(stamp.version(), stamp.round(), false)
                : stamp;
    }

    private static byte[] encode(
            byte[] change,
            Optional<StreamRecord> record,
            ExpiryMove move,
            Optional<VersionStamp> stamp) {
        return CommandCodec.encode(
                new Command.TrackedChange(EncodedCommand.of(change), record, move, stamp));
    }

    /** A write that changes nothing makes no record. */
    private Optional<StreamRecord> record(
            @Nullable Item before, @Nullable Item after, boolean expired) {
        if (viewType == null || (before == null ? after == null : before.equals(after))) {
            return Optional.empty();
        }
        boolean hasOldImage =
                viewType == StreamViewType.OLD_IMAGE
                        || viewType == StreamViewType.NEW_AND_OLD_IMAGES;
        return Optional.of(
                new StreamRecord(
                        Optional.ofNullable(before).map(item -> hasOldImage ? item : keysOf(item)),
                        expired));
    }

    private Item keysOf(Item item) {
        AttributesBuilder keys = new AttributesBuilder(2);
        if (key != null) {
            add(key.partitionKey(), item, keys);
            KeyAttribute sortKey = key.sortKey();
            if (sortKey != null) {
                add(sortKey, item, keys);
            }
        }
        return keys.toItem();
    }

    private static void add(KeyAttribute attribute, Item item, AttributesBuilder to) {
        var value = item.get(attribute.name());
        if (value != null) {
            to.put(attribute.name(), value);
        }
    }
}
