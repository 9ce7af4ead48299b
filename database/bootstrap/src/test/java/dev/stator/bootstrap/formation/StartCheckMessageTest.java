package dev.stator.bootstrap.formation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.bootstrap.identity.IncarnationHistory;
import dev.stator.model.codec.MalformedEncodingException;
import dev.stator.protocol.nodes.ClusterNode;
import dev.stator.replication.NodeId;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class StartCheckMessageTest {
    private static final StartCheckMessage ANSWER =
            new StartCheckMessage.InCluster(
                    "b",
                    new UUID(1, 2),
                    7,
                    Optional.of(new ClusterNode(new NodeId(3, 4), "z", "a", "h:1", false)),
                    StartCheckMessage.Activity.RUNNING,
                    List.of("y", "z"),
                    Optional.of(new IncarnationHistory(5, List.of(6L))));

    private static void assertBytes(StartCheckMessage message, String hex) {
        assertThat(HexFormat.of().formatHex(message.encode())).isEqualTo(hex);
        assertThat(StartCheckMessage.decode(HexFormat.of().parseHex(hex))).isEqualTo(message);
    }

    @Test
    void theBytesStayAsTheyAre() {
        assertBytes(new StartCheckMessage.Request("a"), "480161");
        assertBytes(new StartCheckMessage.InNoCluster(), "49");
        assertBytes(
                ANSWER,
                "4a0162000000000000000100000000000000021c010701"
                        + "00000000000000030000000000000004017a016103683a310002020179017a"
                        + "050000000000000006");
    }

    @Test
    void aPartOfAnAnswerIsMalformed() {
        byte[] whole = ANSWER.encode();
        for (int length = 0; length < whole.length; length++) {
            byte[] part = Arrays.copyOf(whole, length);
            assertThatThrownBy(() -> StartCheckMessage.decode(part))
                    .isInstanceOf(MalformedEncodingException.class);
        }
    }
}
