package dev.stator.core.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.core.operations.streams.StreamPositions;
import dev.stator.core.wire.StreamShardName;
import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

class CursorTest {
    private static Cursor saved(Cursor cursor, int bytesMax) {
        BinaryWriter writer = new BinaryWriter();
        Cursor.writeAll(List.of(cursor), writer, bytesMax);
        return Cursor.read(new BinaryReader(writer.toBytes()));
    }

    @Test
    void cursorsThatDoNotFitKeepTheirLowestPositions() {
        String shardId = StreamPositions.shardId(new StreamShardName(1_000, 7));
        Cursor cursor = new Cursor(shardId, List.of(900L, 5L, Cursor.END));

        assertThat(saved(cursor, 100)).isEqualTo(cursor);
        assertThat(saved(cursor, 5)).isEqualTo(Cursor.at(shardId, 5));
    }
}
