package dev.stator.consumers.streams;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.codec.BinaryReader;
import dev.stator.model.codec.BinaryWriter;
import dev.stator.protocol.streams.StreamShardName;
import dev.stator.router.operations.streams.StreamPositions;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class CursorTest {
    @Test
    void theCursorsOfTheLargestTableFitIntoAnItem() {
        String shardId =
                StreamPositions.shardId(new StreamShardName(4_000_000_000_000L, 1_000_000));
        long lsn = 30_000_000_000L;
        List<Long> queues =
                LongStream.range(0, 10)
                        .mapToObj(i -> i < 9 ? lsn + i * 30_000_000 : Cursor.END)
                        .toList();

        assertThat(
                        1_000 * sizeOf(new Cursor(shardId, queues, lsn + 1))
                                + 7_192 * sizeOf(new Cursor(shardId, List.of(Cursor.END), lsn)))
                .isLessThan(200_000);
    }

    private static int sizeOf(Cursor cursor) {
        BinaryWriter writer = new BinaryWriter();
        cursor.write(writer);
        assertThat(Cursor.read(new BinaryReader(writer.toBytes()))).isEqualTo(cursor);
        return writer.size();
    }
}
