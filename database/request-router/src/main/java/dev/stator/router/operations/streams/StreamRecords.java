package dev.stator.router.operations.streams;

import dev.stator.api.shapes.StreamRecord;
import dev.stator.api.shapes.StreamRecord.EventName;
import dev.stator.model.Item;
import dev.stator.model.ItemSize;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.key.XxHash64;
import dev.stator.model.table.KeySchema;
import dev.stator.model.table.StreamViewType;
import dev.stator.protocol.items.ItemChange;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Builds the stream records of one shard from its partition's changes. */
record StreamRecords(String region, long groupId, KeySchema key, StreamViewType viewType) {

    StreamRecord of(ItemChange change, SequenceNumbers numbers) {
        Item keys = key.keyOf(change.after().or(change::before).orElseThrow());
        Optional<Item> newImage = hasNewImages() ? change.after() : Optional.empty();
        Optional<Item> oldImage = hasOldImages() ? change.before() : Optional.empty();
        return new StreamRecord(
                eventId(change.lsn()),
                eventName(change),
                region,
                new StreamRecord.Change(
                        TimeUnit.MICROSECONDS.toSeconds(change.timestampMicros()),
                        numbers.of(change.lsn()),
                        ItemSize.of(keys) + sizeOf(newImage) + sizeOf(oldImage),
                        viewType,
                        new StreamRecord.Images(keys, newImage, oldImage)),
                change.expired());
    }

    private boolean hasNewImages() {
        return viewType == StreamViewType.NEW_IMAGE
                || viewType == StreamViewType.NEW_AND_OLD_IMAGES;
    }

    private boolean hasOldImages() {
        return viewType == StreamViewType.OLD_IMAGE
                || viewType == StreamViewType.NEW_AND_OLD_IMAGES;
    }

    private static long sizeOf(Optional<Item> image) {
        return image.isPresent() ? ItemSize.of(image.get()) : 0;
    }

    private static EventName eventName(ItemChange change) {
        if (change.before().isEmpty()) {
            return EventName.INSERT;
        }
        return change.after().isEmpty() ? EventName.REMOVE : EventName.MODIFY;
    }

    /** Returns an id of 32 hexadecimal digits, which is the same on every read of the record. */
    private String eventId(long lsn) {
        BinaryWriter position = new BinaryWriter();
        position.writeFixed64(groupId);
        position.writeFixed64(lsn);
        long first = XxHash64.hash(position.unsafeArray(), 0, position.size());
        position.writeFixed64(first);
        long second = XxHash64.hash(position.unsafeArray(), 0, position.size());
        return HexFormat.of().toHexDigits(first) + HexFormat.of().toHexDigits(second);
    }
}
