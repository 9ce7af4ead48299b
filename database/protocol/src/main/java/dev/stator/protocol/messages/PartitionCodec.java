package dev.stator.protocol.messages;

import dev.stator.model.Item;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.model.codec.ItemCodec;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.model.table.TableId;
import dev.stator.protocol.encoding.Fields;
import dev.stator.protocol.items.IndexUnits;
import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionRequest.Change;
import dev.stator.protocol.items.PartitionRequest.PageBounds;
import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.items.Tenant;
import dev.stator.protocol.items.VersionFields;
import dev.stator.protocol.streams.StreamFields;
import java.util.Optional;

/** Encodes the requests to partitions, and their answers. */
final class PartitionCodec {
    private static final int WRITE = 1;
    private static final int GET = 2;
    private static final int RANGE = 3;
    private static final int PREPARE = 4;
    private static final int FINISH = 5;
    private static final int READ_VERSION = 6;
    private static final int READ_CHANGES = 7;
    private static final int EXPIRE = 8;
    private static final int FIND_KEPT_CHANGES = 9;
    private static final int BLIND_WRITE = 10;
    private static final int WRITE_BATCH = 11;
    private static final int WAITING_READ_CHANGES = 12;
    private static final int READ_WRITES = 13;
    private static final int READ_ITEMS = 14;
    private static final int SEARCH = 15;

    private static final int PUT = 1;
    private static final int UPDATE = 2;
    private static final int DELETE = 3;

    /** An update that writes keys of secondary indexes. */
    private static final int UPDATE_OF_INDEX_KEYS = 4;

    private static final int LOAD = 5;
    private static final int REPLICATED = 6;
    private static final int PURGE = 7;

    private static final int WRITTEN = 1;
    private static final int CONDITION_FAILED = 2;
    private static final int REFUSED = 3;
    private static final int GOT = 4;
    private static final int PAGE = 5;
    private static final int NOT_LEADER = 6;
    private static final int NOT_HERE = 7;
    private static final int UNAVAILABLE = 8;
    private static final int INDETERMINATE = 9;
    private static final int FINISHED = 10;
    private static final int CONFLICT = 11;
    private static final int TIMESTAMP_REJECTED = 12;
    private static final int GOT_VERSION = 13;
    private static final int CHANGES_READ = 14;
    private static final int KEPT_CHANGES = 15;
    private static final int STREAM_SHARD_ENDED = 16;
    private static final int MOVED = 17;
    private static final int OVERLOADED = 30;
    private static final int WRITTEN_WITH_INDEXES = 31;
    private static final int OVER_CAP = 32;
    private static final int BATCH_ANSWERED = 33;
    private static final int CHANGES_WITHHELD = 34;
    private static final int WRITES_READ = 35;
    private static final int ITEMS_READ = 36;
    private static final int RANKED_PAGE = 37;
    private static final int WRITTEN_WITH_VECTORS = 38;

    private PartitionCodec() {}

    /** A call with a deadline has a tag of its own. */
    static boolean hasSecondTag(Message.PartitionCall call) {
        return call.hasDeadline();
    }

    static void write(BinaryWriter writer, Message.PartitionCall call) {
        writer.writeVarint(call.callId());
        Fields.writeGroup(writer, call.group());
        write(writer, call.request());
        if (call.hasDeadline()) {
            writer.writeVarint(call.tenant().account());
            writer.writeVarint(call.timeLeftMillis());
        }
    }

    static Message.PartitionCall readCall(BinaryReader reader, boolean hasDeadline) {
        return new Message.PartitionCall(
                reader.readVarint(),
                Fields.readGroup(reader),
                readRequest(reader),
                hasDeadline ? new Tenant(reader.readVarint(), reader.readVarint32()) : Tenant.NONE);
    }

    static void write(BinaryWriter writer, PartitionRequest<?> request) {
        switch (request) {
            case PartitionRequest.Write write -> writeWrite(writer, write);
            case PartitionRequest.WriteBatch(var writes) -> {
                writer.writeByte(WRITE_BATCH);
                Fields.writeList(writer, writes, PartitionCodec::writeWrite);
            }
            case PartitionRequest.Prepare prepare -> write(writer, prepare);
            case PartitionRequest.Finish(var key, var transaction, boolean commit) -> {
                writer.writeByte(FINISH);
                Fields.writeKey(writer, key);
                TransactionFields.write(writer, transaction);
                writer.writeBoolean(commit);
            }
            case PartitionRequest.ReadVersion(var key, var projection) -> {
                writer.writeByte(READ_VERSION);
                Fields.writeKey(writer, key);
                Fields.writeOptional(writer, projection, ExpressionCodec::write);
            }
            case PartitionRequest.Expire(var key, long seconds) -> {
                writer.writeByte(EXPIRE);
                Fields.writeKey(writer, key);
                writer.writeVarint(seconds);
            }
            case PartitionRequest.ReadChanges read -> write(writer, read);
            case PartitionRequest.ReadItems(var range) -> {
                writer.writeByte(READ_ITEMS);
                Fields.writeRange(writer, range);
            }
            case PartitionRequest.FindKeptChanges() -> writer.writeByte(FIND_KEPT_CHANGES);
            case PartitionRequest.Get(var key, boolean consistent, var projection) -> {
                writer.writeByte(GET);
                Fields.writeKey(writer, key);
                writer.writeBoolean(consistent);
                Fields.writeOptional(writer, projection, ExpressionCodec::write);
            }
            case PartitionRequest.Range range -> write(writer, range);
        }
    }

    private static void writeWrite(BinaryWriter writer, PartitionRequest.Write write) {
        writer.writeByte(write.blind() ? BLIND_WRITE : WRITE);
        Fields.writeKey(writer, write.key());
        write(writer, write.change());
        if (!write.blind()) {
            Fields.writeOptional(writer, write.condition(), ExpressionCodec::write);
            writer.writeBoolean(write.before());
            writer.writeBoolean(write.after());
            writer.writeBoolean(write.itemOnFailure());
        }
    }

    private static PartitionRequest.Write readWrite(int kind, BinaryReader reader) {
        return switch (kind) {
            case WRITE ->
                    new PartitionRequest.Write(
                            Fields.readKey(reader),
                            readChange(reader),
                            Fields.readOptional(reader, ExpressionCodec::readCondition),
                            reader.readBoolean(),
                            reader.readBoolean(),
                            reader.readBoolean());
            case BLIND_WRITE -> {
                var key = Fields.readKey(reader);
                Change change = readChange(reader);
                if (!change.replacesItem()) {
                    throw new MalformedEncodingException("a blind write that needs its item");
                }
                yield PartitionRequest.Write.blind(key, change);
            }
            default -> throw Fields.unknown("kind of write", kind);
        };
    }

    private static PartitionRequest.WriteBatch readBatch(BinaryReader reader) {
        var writes = Fields.readList(reader, 3, each -> readWrite(each.readByte(), each));
        if (writes.isEmpty()) {
            throw new MalformedEncodingException("a batch without writes");
        }
        return new PartitionRequest.WriteBatch(writes);
    }

    static PartitionRequest<?> readRequest(BinaryReader reader) {
        int kind = reader.readByte();
        return switch (kind) {
            case WRITE, BLIND_WRITE -> readWrite(kind, reader);
            case WRITE_BATCH -> readBatch(reader);
            case PREPARE ->
                    new PartitionRequest.Prepare(
                            Fields.readKey(reader),
                            TransactionFields.readIntent(reader),
                            Fields.readOptional(reader, PartitionCodec::readChange),
                            Fields.readOptional(reader, ExpressionCodec::readCondition),
                            reader.readBoolean(),
                            reader.readBoolean());
            case FINISH ->
                    new PartitionRequest.Finish(
                            Fields.readKey(reader),
                            TransactionFields.readId(reader),
                            reader.readBoolean());
            case READ_VERSION ->
                    new PartitionRequest.ReadVersion(
                            Fields.readKey(reader),
                            Fields.readOptional(reader, ExpressionCodec::readProjection));
            case EXPIRE -> new PartitionRequest.Expire(Fields.readKey(reader), reader.readVarint());
            case READ_ITEMS -> new PartitionRequest.ReadItems(Fields.readRange(reader));
            case READ_CHANGES, WAITING_READ_CHANGES, READ_WRITES ->
                    new PartitionRequest.ReadChanges(
                            reader.readVarint(),
                            reader.readVarint(),
                            readBounds(reader),
                            reader.readBoolean(),
                            kind == READ_CHANGES ? 0 : reader.readVarint32(),
                            kind != READ_CHANGES && reader.readBoolean(),
                            kind == READ_WRITES);
            case FIND_KEPT_CHANGES -> new PartitionRequest.FindKeptChanges();
            case GET ->
                    new PartitionRequest.Get(
                            Fields.readKey(reader),
                            reader.readBoolean(),
                            Fields.readOptional(reader, ExpressionCodec::readProjection));
            case RANGE, SEARCH ->
                    new PartitionRequest.Range(
                            Fields.readRange(reader),
                            reader.readBoolean(),
                            reader.readBoolean(),
                            Fields.readOptional(reader, ExpressionCodec::readCondition),
                            Fields.readOptional(reader, ExpressionCodec::readProjection),
                            readBounds(reader),
                            reader.readBoolean(),
                            Fields.readList(reader, 1, BinaryReader::readString),
                            Fields.readOptional(reader, PartitionCodec::readIndexRead),
                            kind == SEARCH
                                    ? Optional.of(SearchFields.readSearch(reader))
                                    : Optional.empty());
            default -> throw Fields.unknown("kind of request to a partition", kind);
        };
    }

    private static void write(BinaryWriter writer, PartitionRequest.Range range) {
        writer.writeByte(range.search().isPresent() ? SEARCH : RANGE);
        Fields.writeRange(writer, range.range());
        writer.writeBoolean(range.forward());
        writer.writeBoolean(range.consistent());
        Fields.writeOptional(writer, range.filter(), ExpressionCodec::write);
        Fields.writeOptional(writer, range.projection(), ExpressionCodec::write);
        write(writer, range.bounds());
        writer.writeBoolean(range.countOnly());
        Fields.writeList(writer, range.keyNames(), BinaryWriter::writeString);
        Fields.writeOptional(writer, range.index(), PartitionCodec::write);
        range.search().ifPresent(search -> SearchFields.write(writer, search));
    }

    private static void write(BinaryWriter writer, PartitionRequest.ReadChanges read) {
        int kind = read.ofWrites() ? READ_WRITES : WAITING_READ_CHANGES;
        writer.writeByte(read.isPlain() ? READ_CHANGES : kind);
        writer.writeVarint(read.afterLsn());
        writer.writeVarint(read.untilLsn());
        write(writer, read.bounds());
        writer.writeBoolean(read.ofAnyNode());
        if (!read.isPlain()) {
            writer.writeVarint(read.waitMillis());
            writer.writeBoolean(read.isStrict());
        }
    }

    private static void write(BinaryWriter writer, PartitionResponse.ChangesRead page) {
        int kind = page.withheldBytes() == 0 ? CHANGES_READ : CHANGES_WITHHELD;
        writer.writeByte(page.hasWrites() ? WRITES_READ : kind);
        Fields.writeList(
                writer,
                page.changes(),
                page.hasWrites() ? StreamFields::writeWrite : StreamFields::write);
        writer.writeVarint(page.readToLsn());
        writer.writeVarint(page.missingToLsn());
        if (page.hasWrites() || page.withheldBytes() > 0) {
            writer.writeVarint(page.withheldBytes());
        }
    }

    private static PartitionResponse readChanges(BinaryReader reader, int kind) {
        return new PartitionResponse.ChangesRead(
                Fields.readList(
                        reader,
                        1,
                        kind == WRITES_READ ? StreamFields::readWrite : StreamFields::readChange),
                reader.readVarint(),
                reader.readVarint(),
                kind == CHANGES_READ ? 0 : reader.readVarint32());
    }

    private static void write(BinaryWriter writer, PageBounds bounds) {
        writer.writeZigzag(bounds.maxItems());
        writer.writeZigzag(bounds.maxBytes());
    }

    private static PageBounds readBounds(BinaryReader reader) {
        return new PageBounds(reader.readZigzag32(), reader.readZigzag32());
    }

    private static void write(BinaryWriter writer, PartitionRequest.Prepare prepare) {
        writer.writeByte(PREPARE);
        Fields.writeKey(writer, prepare.key());
        TransactionFields.write(writer, prepare.intent());
        Fields.writeOptional(writer, prepare.change(), PartitionCodec::write);
        Fields.writeOptional(writer, prepare.condition(), ExpressionCodec::write);
        writer.writeBoolean(prepare.images());
        writer.writeBoolean(prepare.itemOnFailure());
    }

    private static void write(BinaryWriter writer, Change change) {
        switch (change) {
            case Change.Put(var item) -> {
                writer.writeByte(PUT);
                ItemCodec.write(writer, item);
            }
            case Change.Update(var key, var update, var indexKeys) -> {
                writer.writeByte(indexKeys.isEmpty() ? UPDATE : UPDATE_OF_INDEX_KEYS);
                ItemCodec.write(writer, key);
                ExpressionCodec.write(writer, update);
                if (!indexKeys.isEmpty()) {
                    Fields.writeList(writer, indexKeys, PartitionCodec::write);
                }
            }
            case Change.Delete() -> writer.writeByte(DELETE);
            case Change.Load(var item) -> {
                writer.writeByte(LOAD);
                ItemCodec.write(writer, item);
            }
            case Change.Replicated(var write, var from, long round, boolean replacesEqual) -> {
                writer.writeByte(REPLICATED);
                VersionFields.write(writer, write);
                writer.writeString(from);
                writer.writeVarint(round);
                writer.writeBoolean(replacesEqual);
            }
            case Change.Purge(var version) -> {
                writer.writeByte(PURGE);
                VersionFields.write(writer, version);
            }
        }
    }

    private static Change readChange(BinaryReader reader) {
        int kind = reader.readByte();
        return switch (kind) {
            case PUT -> new Change.Put(ItemCodec.readItem(reader));
            case UPDATE ->
                    new Change.Update(
                            ItemCodec.readItem(reader), ExpressionCodec.readUpdate(reader));
            case UPDATE_OF_INDEX_KEYS ->
                    new Change.Update(
                            ItemCodec.readItem(reader),
                            ExpressionCodec.readUpdate(reader),
                            Fields.readList(reader, 2, PartitionCodec::readIndexKey));
            case DELETE -> new Change.Delete();
            case LOAD -> new Change.Load(ItemCodec.readItem(reader));
            case REPLICATED ->
                    new Change.Replicated(
                            VersionFields.readItem(reader),
                            reader.readString(),
                            reader.readVarint(),
                            reader.readBoolean());
            case PURGE -> new Change.Purge(VersionFields.readVersion(reader));
            default -> throw Fields.unknown("kind of change", kind);
        };
    }

    private static void write(BinaryWriter writer, PartitionRequest.LocalIndexRead read) {
        writer.writeString(read.name());
        writer.writeBoolean(read.fetch());
    }

    private static PartitionRequest.LocalIndexRead readIndexRead(BinaryReader reader) {
        return new PartitionRequest.LocalIndexRead(reader.readString(), reader.readBoolean());
    }

    private static void write(BinaryWriter writer, PartitionRequest.IndexKey key) {
        DerivedCodec.writeKeyAttribute(writer, key.attribute());
        writer.writeBoolean(key.isPartitionKey());
    }

    private static PartitionRequest.IndexKey readIndexKey(BinaryReader reader) {
        return new PartitionRequest.IndexKey(
                DerivedCodec.readKeyAttribute(reader), reader.readBoolean());
    }

    static void write(BinaryWriter writer, PartitionResponse response) {
        switch (response) {
            case PartitionResponse.Written written -> write(writer, written);
            case PartitionResponse.BatchAnswered(var answers) -> {
                writer.writeByte(BATCH_ANSWERED);
                Fields.writeList(writer, answers, PartitionCodec::write);
            }
            case PartitionResponse.ConditionFailed(var item, int sizeBytes) -> {
                writer.writeByte(CONDITION_FAILED);
                Fields.writeItem(writer, item);
                writer.writeZigzag(sizeBytes);
            }
            case PartitionResponse.Refused(var error, int sizeBytes) -> {
                writer.writeByte(REFUSED);
                DerivedCodec.writeApiError(writer, error);
                writer.writeZigzag(sizeBytes);
            }
            case PartitionResponse.Got(var item, int sizeBytes) -> {
                writer.writeByte(GOT);
                Fields.writeItem(writer, item);
                writer.writeZigzag(sizeBytes);
            }
            case PartitionResponse.Page page -> write(writer, page);
            case PartitionResponse.NotLeader(var leader) -> {
                writer.writeByte(NOT_LEADER);
                Fields.writeOptional(writer, leader, Fields::writeNode);
            }
            case PartitionResponse.NotHere() -> writer.writeByte(NOT_HERE);
            case PartitionResponse.Unavailable(var reason) -> {
                writer.writeByte(UNAVAILABLE);
                writer.writeString(reason);
            }
            case PartitionResponse.Overloaded() -> writer.writeByte(OVERLOADED);
            case PartitionResponse.Indeterminate() -> writer.writeByte(INDETERMINATE);
            case PartitionResponse.Finished() -> writer.writeByte(FINISHED);
            case PartitionResponse.Conflict(var intent, boolean stalled) -> {
                writer.writeByte(CONFLICT);
                TransactionFields.write(writer, intent);
                writer.writeBoolean(stalled);
            }
            case PartitionResponse.TimestampRejected(long notAboveMicros) -> {
                writer.writeByte(TIMESTAMP_REJECTED);
                writer.writeVarint(notAboveMicros);
            }
            case PartitionResponse.GotVersion got -> write(writer, got);
            case PartitionResponse.ChangesRead page -> write(writer, page);
            case PartitionResponse.ItemsRead page -> write(writer, page);
            case PartitionResponse.KeptChanges(long untilMillis) -> {
                writer.writeByte(KEPT_CHANGES);
                writer.writeVarint(untilMillis);
            }
            case PartitionResponse.StreamShardEnded() -> writer.writeByte(STREAM_SHARD_ENDED);
            case PartitionResponse.Moved moved -> write(writer, moved);
            case PartitionResponse.OverCap(var answer, int debtMillis) -> {
                writer.writeByte(OVER_CAP);
                write(writer, answer);
                writer.writeVarint(debtMillis);
            }
        }
    }

    private static void write(BinaryWriter writer, PartitionResponse.Written written) {
        int kind = written.changesVectors() ? WRITTEN_WITH_VECTORS : WRITTEN_WITH_INDEXES;
        writer.writeByte(written.indexUnits().isEmpty() ? WRITTEN : kind);
        Fields.writeItem(writer, written.before());
        Fields.writeItem(writer, written.after());
        writer.writeZigzag(written.beforeSizeBytes());
        writer.writeZigzag(written.afterSizeBytes());
        writer.writeVarint(written.collectionBytes());
        if (!written.indexUnits().isEmpty()) {
            Fields.writeList(writer, written.indexUnits(), (out, index) -> write(out, index, kind));
        }
    }

    private static PartitionResponse.Written readWritten(BinaryReader reader) {
        return new PartitionResponse.Written(
                readAnsweredItem(reader),
                readAnsweredItem(reader),
                reader.readZigzag32(),
                reader.readZigzag32(),
                reader.readVarint());
    }

    private static void write(BinaryWriter writer, IndexUnits index, int kind) {
        writer.writeString(index.name());
        writer.writeVarint(index.global().value());
        writer.writeVarint(index.units());
        if (kind == WRITTEN_WITH_VECTORS) {
            writer.writeVarint(index.vectorBytes());
        }
    }

    private static IndexUnits readIndexUnits(BinaryReader reader, int kind) {
        return new IndexUnits(
                reader.readString(),
                new TableId(reader.readVarint()),
                reader.readVarint32(),
                kind == WRITTEN_WITH_VECTORS ? reader.readVarint32() : 0);
    }

    private static void write(BinaryWriter writer, PartitionResponse.ItemsRead page) {
        writer.writeByte(ITEMS_READ);
        Fields.writeList(writer, page.items(), VersionFields::write);
        writer.writeVarint(page.sizeBytes());
        Fields.writeOptional(writer, page.next(), Fields::writeKey);
    }

    private static void write(BinaryWriter writer, PartitionResponse.Moved moved) {
        writer.writeByte(MOVED);
        Fields.writeGroup(writer, moved.child());
        Fields.writeRange(writer, moved.range());
    }

    private static void write(BinaryWriter writer, PartitionResponse.GotVersion got) {
        writer.writeByte(GOT_VERSION);
        Fields.writeItem(writer, got.item());
        writer.writeBoolean(got.exists());
        writer.writeZigzag(got.sizeBytes());
        writer.writeZigzag(got.versionMicros());
    }

    private static void write(BinaryWriter writer, PartitionResponse.Page page) {
        writer.writeByte(page.ranking().isPresent() ? RANKED_PAGE : PAGE);
        Fields.writeList(writer, page.items(), ItemCodec::write);
        writer.writeZigzag(page.count());
        writer.writeZigzag(page.evaluatedCount());
        writer.writeZigzag(page.evaluatedBytes());
        writer.writeVarint(page.fetched().bytes());
        writer.writeVarint(page.fetched().units());
        Fields.writeItem(writer, page.lastKey());
        page.ranking().ifPresent(ranking -> SearchFields.write(writer, ranking));
    }

    private static PartitionResponse.Page readPage(BinaryReader reader, boolean isRanked) {
        return new PartitionResponse.Page(
                Fields.readList(reader, 1, ItemCodec::readEncoded),
                reader.readZigzag32(),
                reader.readZigzag32(),
                reader.readZigzag(),
                new PartitionResponse.Fetched(reader.readVarint(), reader.readVarint()),
                readAnsweredItem(reader),
                isRanked ? Optional.of(SearchFields.readRanking(reader)) : Optional.empty());
    }

    static PartitionResponse readResponse(BinaryReader reader) {
        int kind = reader.readByte();
        return kind == BATCH_ANSWERED
                ? new PartitionResponse.BatchAnswered(
                        Fields.readList(reader, 1, each -> readOneResponse(each.readByte(), each)))
                : readOneResponse(kind, reader);
    }

    private static PartitionResponse readOneResponse(int kind, BinaryReader reader) {
        if (kind != OVER_CAP) {
            return readResponse(kind, reader);
        }
        if (readResponse(reader.readByte(), reader) instanceof PartitionResponse.Served answer) {
            return new PartitionResponse.OverCap(answer, reader.readVarint32());
        }
        throw new MalformedEncodingException("a call beyond the cap that was not served");
    }

    private static PartitionResponse readResponse(int kind, BinaryReader reader) {
        return switch (kind) {
            case WRITTEN -> readWritten(reader);
            case WRITTEN_WITH_INDEXES, WRITTEN_WITH_VECTORS ->
                    readWritten(reader)
                            .withIndexes(
                                    Fields.readList(reader, 3, in -> readIndexUnits(in, kind)));
            case CONDITION_FAILED ->
                    new PartitionResponse.ConditionFailed(
                            readAnsweredItem(reader), reader.readZigzag32());
            case REFUSED ->
                    new PartitionResponse.Refused(
                            DerivedCodec.readApiError(reader), reader.readZigzag32());
            case GOT -> new PartitionResponse.Got(readAnsweredItem(reader), reader.readZigzag32());
            case PAGE, RANKED_PAGE -> readPage(reader, kind == RANKED_PAGE);
            case NOT_LEADER ->
                    new PartitionResponse.NotLeader(Fields.readOptional(reader, Fields::readNode));
            case NOT_HERE -> new PartitionResponse.NotHere();
            case UNAVAILABLE -> new PartitionResponse.Unavailable(reader.readString());
            case OVERLOADED -> new PartitionResponse.Overloaded();
            case INDETERMINATE -> new PartitionResponse.Indeterminate();
            case FINISHED -> new PartitionResponse.Finished();
            case CONFLICT ->
                    new PartitionResponse.Conflict(
                            TransactionFields.readIntent(reader), reader.readBoolean());
            case TIMESTAMP_REJECTED -> new PartitionResponse.TimestampRejected(reader.readVarint());
            case GOT_VERSION ->
                    new PartitionResponse.GotVersion(
                            readAnsweredItem(reader),
                            reader.readBoolean(),
                            reader.readZigzag32(),
                            reader.readZigzag());
            case ITEMS_READ ->
                    new PartitionResponse.ItemsRead(
                            Fields.readList(reader, 1, VersionFields::readItem),
                            reader.readVarint32(),
                            Fields.readOptional(reader, Fields::readKey));
            case CHANGES_READ, CHANGES_WITHHELD, WRITES_READ -> readChanges(reader, kind);
            case KEPT_CHANGES -> new PartitionResponse.KeptChanges(reader.readVarint());
            case MOVED ->
                    new PartitionResponse.Moved(Fields.readGroup(reader), Fields.readRange(reader));
            case STREAM_SHARD_ENDED -> new PartitionResponse.StreamShardEnded();
            default -> throw Fields.unknown("kind of answer of a partition", kind);
        };
    }

    /** The item stays encoded, so it takes no more memory than its request has reserved. */
    private static Optional<Item> readAnsweredItem(BinaryReader reader) {
        return Fields.readOptional(reader, ItemCodec::readEncoded);
    }
}
