package dev.stator.server.network.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.server.network.rpc.Frames.BadFrameException;
import dev.stator.server.network.rpc.Frames.Frame;
import org.junit.jupiter.api.Test;

class AssemblyTest {
    private final Assembly assembly = new Assembly();

    @Test
    void longMessagesArePutTogetherOneAfterTheOther() {
        for (int i = 0; i < 3; i++) {
            byte name = (byte) i;
            assertThat(assembly.add(new Frame(Frames.PART, new byte[] {name, 1}))).isNull();
            assertThat(assembly.add(new Frame(Frames.WHOLE, new byte[] {name})))
                    .as("a short one in between")
                    .containsExactly(name);
            assertThat(assembly.add(new Frame(Frames.PART, new byte[] {2}))).isNull();
            assertThat(assembly.add(new Frame(Frames.LAST_PART, new byte[] {3})))
                    .containsExactly(name, 1, 2, 3);
        }
    }

    @Test
    void theLongestMessageIsTakenAndALongerOneIsNot() {
        byte[] part = new byte[Frames.CONTENT_BYTES_MAX];
        for (int bytes = part.length; bytes < Frames.MESSAGE_BYTES_MAX; bytes += part.length) {
            assertThat(assembly.add(new Frame(Frames.PART, part))).isNull();
        }
        assertThat(assembly.add(new Frame(Frames.LAST_PART, part)))
                .hasSize(Frames.MESSAGE_BYTES_MAX);
        for (int bytes = 0; bytes < Frames.MESSAGE_BYTES_MAX; bytes += part.length) {
            assembly.add(new Frame(Frames.PART, part));
        }
        assertThatThrownBy(() -> assembly.add(new Frame(Frames.LAST_PART, new byte[1])))
                .isInstanceOf(BadFrameException.class);
    }
}
