package dev.stator.storageengine.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class SimulatedBytesTest {
    private static byte[] read(SimulatedBytes bytes, int position, int length) {
        byte[] read = new byte[length];
        bytes.read(position, ByteBuffer.wrap(read));
        return read;
    }

    /** Half of all places lie at the edge of a page. */
    private static int place(SplittableRandom random) {
        return random.nextBoolean() ? random.nextInt(20_000) : random.nextInt(5) << 12;
    }

    @Test
    void theyBehaveLikeOneArray() {
        SplittableRandom random = new SplittableRandom(1);
        SimulatedBytes bytes = new SimulatedBytes();
        SimulatedBytes copy = new SimulatedBytes();
        byte[] model = new byte[0];
        for (int step = 0; step < 2_000; step++) {
            copy.copyFrom(bytes);
            byte[] before = model.clone();
            int at = place(random);
            int dice = random.nextInt(6);
            if (dice == 0) {
                bytes.truncate(at);
                model = Arrays.copyOf(model, Math.min(at, model.length));
            } else if (dice == 1 && at < model.length) {
                bytes.flip(at, (byte) 4);
                model[at] ^= 4;
            } else {
                byte[] source = new byte[3 + Math.max(1, place(random))];
                Arrays.fill(source, (byte) random.nextInt(3));
                source[random.nextInt(source.length)] = (byte) random.nextInt(3);
                bytes.write(at, source, 3, source.length - 3);
                model = Arrays.copyOf(model, Math.max(model.length, at + source.length - 3));
                System.arraycopy(source, 3, model, at, source.length - 3);
            }
            int from = random.nextInt(model.length + 1);
            assertThat(read(bytes, from, bytes.size() - from))
                    .as("step %d", step)
                    .isEqualTo(Arrays.copyOfRange(model, from, model.length));
            assertThat(read(copy, 0, copy.size())).as("the copy, step %d", step).isEqualTo(before);
        }
    }

    @Test
    void morePaddingThanTheHeapHoldsFitsIn() {
        byte[] padding = new byte[200_000];
        Arrays.fill(padding, (byte) 'x');
        SimulatedBytes file = new SimulatedBytes();
        while (file.size() < 128 << 20) {
            file.write(file.size(), padding, 0, padding.length);
        }
        List<SimulatedBytes> copies = new ArrayList<>();
        while ((long) copies.size() * file.size() <= Runtime.getRuntime().maxMemory()) {
            copies.add(new SimulatedBytes());
            copies.getLast().copyFrom(file);
        }
        assertThat(read(copies.getLast(), 12_345, padding.length)).isEqualTo(padding);
    }
}
