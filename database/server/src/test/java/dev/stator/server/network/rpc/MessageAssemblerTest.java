package dev.stator.server.network.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.server.network.rpc.RpcFrames.BadFrameException;
import dev.stator.server.network.rpc.RpcFrames.Frame;
import org.junit.jupiter.api.Test;

class MessageAssemblerTest {
    private final MessageAssembler assembler = new MessageAssembler();

    @Test
    void longMessagesArePutTogetherOneAfterTheOther() {
        for (int i = 0; i < 3; i++) {
            byte name = (byte) i;
            assertThat(assembler.add(new Frame(RpcFrames.PART, new byte[] {name, 1}))).isNull();
            assertThat(assembler.add(new Frame(RpcFrames.WHOLE, new byte[] {name})))
                    .as("a short one in between")
                    .containsExactly(name);
            assertThat(assembler.add(new Frame(RpcFrames.PART, new byte[] {2}))).isNull();
            assertThat(assembler.add(new Frame(RpcFrames.LAST_PART, new byte[] {3})))
                    .containsExactly(name, 1, 2, 3);
        }
    }

    @Test
    void theLongestMessageIsTakenAndALongerOneIsNot() {
        byte[] part = new byte[RpcFrames.CONTENT_BYTES_MAX];
        for (int bytes = part.length; bytes < RpcFrames.MESSAGE_BYTES_MAX; bytes += part.length) {
            assertThat(assembler.add(new Frame(RpcFrames.PART, part))).isNull();
        }
        assertThat(assembler.add(new Frame(RpcFrames.LAST_PART, part)))
                .hasSize(RpcFrames.MESSAGE_BYTES_MAX);
        for (int bytes = 0; bytes < RpcFrames.MESSAGE_BYTES_MAX; bytes += part.length) {
            assembler.add(new Frame(RpcFrames.PART, part));
        }
        assertThatThrownBy(() -> assembler.add(new Frame(RpcFrames.LAST_PART, new byte[1])))
                .isInstanceOf(BadFrameException.class);
    }
}
