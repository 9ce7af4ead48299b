package dev.stator.protocol.messages;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.protocol.encoding.Fields;
import dev.stator.protocol.items.VectorSearch;

/** The parts that a vector search adds to a range read and to its page. */
final class SearchFields {
    private SearchFields() {}

    static void write(BinaryWriter writer, VectorSearch search) {
        DerivedCodec.writeVectorSchema(writer, search.index());
        writer.writeBytes(search.vector());
        writer.writeVarint(search.topK());
        writer.writeFixed64(Double.doubleToRawLongBits(search.distanceLimit()));
        writer.writeBoolean(search.isContinued());
    }

    static VectorSearch readSearch(BinaryReader reader) {
        return new VectorSearch(
                DerivedCodec.readVectorSchema(reader),
                reader.readBytes(),
                reader.readVarint32(),
                Double.longBitsToDouble(reader.readFixed64()),
                reader.readBoolean());
    }

    static void write(BinaryWriter writer, VectorSearch.Ranking ranking) {
        Fields.writeList(writer, ranking.ranks(), SearchFields::writeRank);
        Fields.writeOptional(writer, ranking.next(), Fields::writeKey);
    }

    static VectorSearch.Ranking readRanking(BinaryReader reader) {
        return new VectorSearch.Ranking(
                Fields.readList(reader, Double.BYTES, SearchFields::readRank),
                Fields.readOptional(reader, Fields::readKey));
    }

    private static void writeRank(BinaryWriter writer, VectorSearch.Rank rank) {
        writer.writeFixed64(Double.doubleToRawLongBits(rank.distance()));
        writer.writeVarint(rank.sizeBytes());
    }

    private static VectorSearch.Rank readRank(BinaryReader reader) {
        return new VectorSearch.Rank(
                Double.longBitsToDouble(reader.readFixed64()), reader.readVarint32());
    }
}
