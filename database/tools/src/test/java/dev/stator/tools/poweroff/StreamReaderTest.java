package dev.stator.tools.poweroff;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.interchange.json.Json;
import dev.stator.model.history.ItemKey;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

class StreamReaderTest {
    private static final ItemKey KEY = PowerOffTable.key("a");

    private final Checkers checkers = new Checkers();
    private final StreamReader reader = new StreamReader("arn", checkers);

    /** The answers that the stream gives, in their order; an empty one is a failed call. */
    private final Deque<String> answers = new ArrayDeque<>();

    private void read(String... next) throws Exception {
        answers.addAll(List.of(next));
        reader.read((_, _) -> {
            String answer = answers.remove();
            if (answer.isEmpty()) {
                throw new IOException("a fault");
            }
            return Json.parse(answer.replace('\'', '"'));
        });
        assertThat(answers).isEmpty();
    }

    private static String insert(ItemKey key, long sequenceNumber) {
        return "{'dynamodb':{'SequenceNumber':'%d','Keys':%s,'NewImage':%s}}"
                .formatted(
                        sequenceNumber,
                        PowerOffTable.keyJson(key),
                        PowerOffTable.json(Items.item(key, 1).attributes()));
    }

    @Test
    void aChildIsReadOnceItsParentHasEndedAndAFailedCallIsRepeated() throws Exception {
        String shards =
                "{'StreamDescription':{'Shards':[{'ShardId':'child','ParentShardId':'p'},{'ShardId':'p'}]}}";
        assertThatThrownBy(() -> read(shards, "{'ShardIterator':'i'}", ""))
                .isInstanceOf(IOException.class);
        read("{'Records':[" + insert(KEY, 9) + "]}");
        read(
                shards,
                "{'ShardIterator':'j'}",
                "{'Records':[" + insert(PowerOffTable.key("b"), 10) + "],'NextShardIterator':'k'}");
        assertThat(checkers.stream().records()).isEqualTo(2);
    }

    @Test
    void aSequenceNumberThatDoesNotRiseIsFound() {
        String page =
                "{'Records':[" + insert(KEY, 10) + "," + insert(PowerOffTable.key("b"), 9) + "]}";
        assertThatThrownBy(() ->
                        read(
                                "{'StreamDescription':{'Shards':[{'ShardId':'p'}]}}",
                                "{'ShardIterator':'i'}",
                                page))
                .hasMessage("sequence numbers do not rise in p: 9 follows 10");
    }
}
