package dev.stator.storageengine.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.protocol.store.StoreValue;
import org.junit.jupiter.api.Test;

class MemoryValueTest {
    private static final byte[] KEY = {1, 2};
    private static final byte[] COMMAND = {9, 9, 5, 6, 7, 9};

    @Test
    void theValueStaysWhereItCame() throws CorruptItemException {
        MemoryValue kept = MemoryValue.of(KEY, new StoreValue(COMMAND, 2, 3));
        assertThat(kept.value().array()).isSameAs(COMMAND);
        assertThat(kept.read(KEY)).containsExactly(5, 6, 7);
    }

    /** Or a small item would hold the memory of whatever came with it. */
    @Test
    void aSmallPartOfALargeArrayIsCopied() {
        MemoryValue kept = MemoryValue.of(KEY, new StoreValue(new byte[10_000], 100, 50));
        assertThat(kept.value().array()).hasSize(50);
    }

    @Test
    void itsEncodingIsThatOfOtherStores() throws CorruptItemException {
        StoreValue value = new StoreValue(COMMAND, 2, 3);
        byte[] stored = MemoryValue.of(KEY, value).encode();
        assertThat(stored).isEqualTo(ChecksummedValue.encode(KEY, value));
        assertThat(MemoryValue.parse(stored).read(KEY)).containsExactly(5, 6, 7);
    }

    @Test
    void whatChangedOrLiesUnderAnotherKeyIsNotRead() {
        MemoryValue kept = MemoryValue.of(KEY, StoreValue.of(COMMAND.clone()));
        assertThatThrownBy(() -> kept.read(new byte[] {1, 3}))
                .isInstanceOf(CorruptItemException.class);
        kept.value().array()[0]++;
        assertThatThrownBy(() -> kept.read(KEY)).isInstanceOf(CorruptItemException.class);
    }
}
