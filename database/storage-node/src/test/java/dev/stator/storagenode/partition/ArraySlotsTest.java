package dev.stator.storagenode.partition;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ArraySlotsTest {
    private final ArraySlots slots = new ArraySlots();

    @Test
    void eachSlotKeepsItsOwn() {
        int[] taken = IntStream.range(0, 1_000).map(number -> slots.allocate()).toArray();
        for (int i = 0; i < taken.length; i++) {
            slots.set(taken[i], new byte[i]);
        }
        for (int i = 0; i < taken.length; i++) {
            assertThat(slots.get(taken[i])).hasSize(i);
        }
    }

    @Test
    void whatIsGivenBackIsEmptyAndTakenAgain() {
        Set<Integer> first = new HashSet<>();
        for (int i = 0; i < 100; i++) {
            int slot = slots.allocate();
            slots.set(slot, new byte[1]);
            first.add(slot);
        }
        first.forEach(slots::free);
        Set<Integer> second = new HashSet<>();
        for (int i = 0; i < 100; i++) {
            int slot = slots.allocate();
            assertThat(slots.get(slot)).isNull();
            second.add(slot);
        }
        assertThat(second).isEqualTo(first);
    }
}
