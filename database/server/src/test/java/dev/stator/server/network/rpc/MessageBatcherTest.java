package dev.stator.server.network.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.protocol.items.PartitionResponse;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.Envelope;
import dev.stator.protocol.messages.Message;
import dev.stator.protocol.messages.MessageCodec;
import dev.stator.replication.Ballot;
import dev.stator.replication.GroupId;
import dev.stator.replication.GroupMessage;
import dev.stator.replication.LogEntry;
import dev.stator.replication.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MessageBatcherTest {
    private static final NodeId ONE = new NodeId(1, 1);
    private static final NodeId TWO = new NodeId(2, 2);
    private static final Ballot BALLOT = new Ballot(Long.MAX_VALUE, ONE);
    private static final GroupId HELD_BACK = new GroupId(9);

    private final List<Envelope> out = new ArrayList<>();
    private final MessageBatcher batcher =
            new MessageBatcher(group -> !group.equals(HELD_BACK), out::add);

    private static Envelope of(int shard, long group, GroupMessage message) {
        return new Envelope(
                new Address(ONE, Address.Role.STORAGE, shard),
                new Address(TWO, Address.Role.STORAGE, shard),
                new Message.Replication(new GroupId(group), message));
    }

    static Envelope accepted(long group) {
        return of(0, group, new GroupMessage.Accepted(BALLOT, 1, 0, 0, 1));
    }

    static Envelope accept(long group, int bytes) {
        long far = Long.MAX_VALUE / 2;
        LogEntry entry = new LogEntry(far + 1, BALLOT, LogEntry.Kind.COMMAND, new byte[bytes]);
        return of(
                0,
                group,
                new GroupMessage.Accept(BALLOT, far, Ballot.NONE, List.of(entry), far, far, far));
    }

    static Stream<Envelope> singles(Envelope envelope) {
        return envelope.message() instanceof Message.MessageBatch(var messages)
                ? messages.stream().map(each -> new Envelope(envelope.from(), envelope.to(), each))
                : Stream.of(envelope);
    }

    /** Returns how many messages each envelope has that came out. */
    private List<Long> bundle(Envelope... envelopes) {
        Stream.of(envelopes).forEach(batcher::add);
        batcher.flush();
        return out.stream().map(envelope -> singles(envelope).count()).toList();
    }

    @Test
    void answersToRoutersGoAheadAndEndNoBundle() {
        Envelope answer =
                new Envelope(
                        Address.storage(ONE),
                        new Address(TWO, Address.Role.ROUTER, 0),
                        new Message.PartitionAnswer(1, new PartitionResponse.NotHere()));
        assertThat(bundle(accepted(1), answer, accept(2, 900))).containsExactly(1L, 2L);
    }

    @Test
    void aMessageGoesAloneThatWouldOvertakeALongOneOfItsGroup() {
        assertThat(bundle(accepted(1), accepted(2), accepted(HELD_BACK.value()), accepted(3)))
                .containsExactly(2L, 1L, 1L);
        assertThat(out.getLast()).isEqualTo(accepted(3));
    }

    @Test
    void bundlesFitAFrameAndKeepTheOrder() {
        for (long seed = 0; seed < 50; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            int bytesMax = 1 << random.nextInt(1, 18);
            Envelope[] sent = new Envelope[300];
            for (int i = 0; i < sent.length; i++) {
                sent[i] =
                        switch (random.nextInt(100)) {
                            case 0 -> of(0, i, new GroupMessage.Resigned(BALLOT));
                            case 1 -> of(1, i, new GroupMessage.Accepted(BALLOT, 1, 0, 0, 1));
                            default -> accept(i, random.nextInt(bytesMax));
                        };
            }
            out.clear();
            assertThat(bundle(sent))
                    .as("seed %d", seed)
                    .allMatch(n -> n <= MessageBatcher.MESSAGES_MAX);
            assertThat(out.stream().flatMap(MessageBatcherTest::singles))
                    .as("seed %d", seed)
                    .containsExactly(sent);
            assertThat(out)
                    .as("seed %d", seed)
                    .filteredOn(envelope -> envelope.message() instanceof Message.MessageBatch)
                    .allMatch(each ->
                            MessageCodec.encode(each).length <= RpcFrames.CONTENT_BYTES_MAX);
        }
    }
}
