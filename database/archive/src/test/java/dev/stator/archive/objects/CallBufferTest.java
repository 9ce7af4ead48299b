package dev.stator.archive.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.WritableByteChannel;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class CallBufferTest {
    @Test
    void bytesOfAnyLengthAreCopiedInBothDirections() throws IOException {
        for (int length : new int[] {0, 1, 64 << 10, (64 << 10) + 1, 1_000_003}) {
            byte[] bytes = new byte[length];
            new SplittableRandom(length).nextBytes(bytes);
            ByteArrayOutputStream written = new ByteArrayOutputStream();
            new CallBuffer(bytes).writeTo(Channels.newChannel(written));
            assertThat(written.toByteArray()).isEqualTo(bytes);

            CallBuffer read = new CallBuffer();
            assertThat(read.readFrom(Channels.newChannel(new ByteArrayInputStream(bytes)), length))
                    .isTrue();
            assertThat(read.bytes()).isEqualTo(bytes);
            assertThat(
                            read.readFrom(
                                    Channels.newChannel(new ByteArrayInputStream(bytes)),
                                    length + 1))
                    .isFalse();
        }
    }

    @Test
    void aCallThatIsLeftBehindLetsGoOfTheBytesAndFails() throws IOException {
        CallBuffer buffer = new CallBuffer(new byte[8 << 20]);
        WeakReference<byte[]> content = new WeakReference<>(buffer.bytes());
        WritableByteChannel hanging =
                new WritableByteChannel() {
                    @Override
                    public int write(ByteBuffer chunk) {
                        buffer.close();
                        System.gc();
                        assertThat(content.refersTo(null)).as("the bytes are collected").isTrue();
                        return chunk.remaining();
                    }

                    @Override
                    public boolean isOpen() {
                        return true;
                    }

                    @Override
                    public void close() {}
                };

        assertThatThrownBy(() -> buffer.writeTo(hanging))
                .isInstanceOf(InterruptedIOException.class);
    }
}
