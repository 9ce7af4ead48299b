package dev.stator.storagenode.partition;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.Bytes;
import dev.stator.protocol.store.StoreValue;
import dev.stator.protocol.store.StoreWrite;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ItemCacheTest {
    private static final int VALUE_BYTES = 1_000;

    private final Replica replica = new Replica();
    private final Replica other = new Replica();

    private static final class Replica implements ItemCache.Owner {
        private long appliedLsn;

        @Override
        public long appliedLsn() {
            return appliedLsn;
        }
    }

    private static byte[] key(int number) {
        return new byte[] {(byte) number};
    }

    private boolean knows(ItemCache cache, int number) {
        return Stream.of(replica, other)
                .anyMatch(owner -> cache.find(owner, Bytes.wrap(key(number))) != null);
    }

    private static void put(ItemCache cache, Replica owner, long lsn, int number) {
        cache.committed(owner, lsn, new StoreWrite.Put(key(number), new byte[VALUE_BYTES]));
    }

    @Test
    void whatTheStoreDoesNotHaveStaysHoweverMuchItIs() {
        ItemCache cache = new ItemCache(0);
        for (int i = 1; i <= 10; i++) {
            put(cache, replica, i, i);
        }
        replica.appliedLsn = 4;
        cache.evict();
        for (int i = 1; i <= 10; i++) {
            assertThat(knows(cache, i)).isEqualTo(i > 4);
        }
    }

    @Test
    void whatWasUsedGetsASecondChance() {
        ItemCache cache = new ItemCache(3 * VALUE_BYTES);
        replica.appliedLsn = 10;
        put(cache, replica, 1, 1);
        put(cache, replica, 2, 2);
        assertThat(knows(cache, 1)).isTrue();
        put(cache, replica, 3, 3);
        cache.evict();
        assertThat(knows(cache, 1)).isTrue();
        assertThat(knows(cache, 2)).isFalse();
        assertThat(knows(cache, 3)).isTrue();
    }

    @Test
    void aFullCacheTakesFewOfTheItemsThatAreReadOnceAndThoseThatAreReadOften() {
        ItemCache cache = new ItemCache(100 * VALUE_BYTES);
        replica.appliedLsn = 1;
        for (int i = 1; i <= 120; i++) {
            load(cache, i);
        }
        assertThat(IntStream.rangeClosed(1, 50)).allMatch(number -> knows(cache, number));
        assertThat(IntStream.rangeClosed(101, 120).filter(number -> knows(cache, number)))
                .hasSizeBetween(1, 2);
        for (int i = 0; i < ItemCache.ADMITTED_EVERY; i++) {
            load(cache, 121);
        }
        assertThat(knows(cache, 121)).isTrue();
    }

    @Test
    void aFullCacheKeepsFewOfTheItemsThatAreWrittenOnceAndThoseThatAreUsedAgain() {
        ItemCache cache = new ItemCache(100 * VALUE_BYTES);
        for (int i = 1; i <= 120; i++) {
            put(cache, replica, i, i);
        }
        assertThat(knows(cache, 120)).isTrue();
        replica.appliedLsn = 118;
        cache.evict();
        assertThat(knows(cache, 119)).as("not in the store yet").isTrue();
        replica.appliedLsn = 120;
        cache.evict();
        assertThat(IntStream.rangeClosed(1, 50)).allMatch(number -> knows(cache, number));
        assertThat(IntStream.rangeClosed(101, 118).filter(number -> knows(cache, number)))
                .hasSizeBetween(1, 2);
        assertThat(knows(cache, 120)).isTrue();
    }

    @Test
    void itemsThatPassAreForgottenWithTheirPartition() {
        ItemCache cache = new ItemCache(0);
        for (int i = 1; i <= 5; i++) {
            put(cache, replica, i, i);
        }
        cache.evictLater(replica);
        cache.cleanUp();
        assertThat(cache.arrays.allocatedCount()).isZero();
    }

    private void load(ItemCache cache, int number) {
        cache.loaded(replica, 1, Bytes.wrap(key(number)), StoreValue.of(new byte[VALUE_BYTES]));
    }

    @Test
    void aDeleteIsRememberedAndCountsLittle() {
        ItemCache cache = new ItemCache(2 * VALUE_BYTES);
        replica.appliedLsn = 10;
        put(cache, replica, 1, 1);
        for (int i = 2; i <= 6; i++) {
            cache.committed(replica, i, new StoreWrite.Delete(key(i)));
        }
        cache.evict();
        ItemCache.Image deleted = cache.find(replica, Bytes.wrap(key(6)));
        assertThat(deleted).isNotNull();
        assertThat(deleted.value()).isNull();
        assertThat(knows(cache, 1)).isTrue();
    }

    @Test
    void anItemThatIsAlwaysOnItsWayDoesNotKeepTheOthers() {
        ItemCache cache = new ItemCache(3 * VALUE_BYTES);
        for (int i = 1; i <= 100; i++) {
            put(cache, replica, i, 1);
            put(cache, replica, i, i + 1);
            replica.appliedLsn = i - 1L;
            cache.evict();
        }
        assertThat(knows(cache, 1)).isTrue();
        assertThat(IntStream.rangeClosed(2, 101).filter(number -> knows(cache, number)))
                .hasSizeLessThan(5);
    }

    @Test
    void whereAllWereUsedFewAreLookedAtBeforeOneLeaves() {
        ItemCache cache = new ItemCache(100 * VALUE_BYTES);
        replica.appliedLsn = 1;
        for (int i = 1; i <= 100; i++) {
            put(cache, replica, 1, i);
            assertThat(knows(cache, i)).isTrue();
        }
        cache.evict();
        assertThat(knows(cache, 32)).isTrue();
        assertThat(knows(cache, 33)).as("the first after all chances were given").isFalse();
    }

    @Test
    void replacingAnItemDoesNotLoseSpace() {
        ItemCache cache = new ItemCache(3 * VALUE_BYTES);
        replica.appliedLsn = 1_000;
        put(cache, replica, 1, 1);
        for (int i = 2; i <= 1_000; i++) {
            put(cache, replica, i, 2);
        }
        cache.evict();
        assertThat(knows(cache, 1)).isTrue();
        assertThat(knows(cache, 2)).isTrue();
    }

    @Test
    void aPartitionIsForgottenAloneAndWholly() {
        ItemCache cache = new ItemCache(2 * VALUE_BYTES);
        put(cache, replica, 1, 1);
        put(cache, other, 1, 2);
        assertThat(cache.arrays.allocatedCount()).isEqualTo(2);
        cache.evictLater(replica);
        cache.cleanUp();
        assertThat(cache.arrays.allocatedCount()).isEqualTo(1);
        assertThat(knows(cache, 1)).isFalse();
        assertThat(knows(cache, 2)).isTrue();
        other.appliedLsn = 1;
        cache.evict();
        assertThat(knows(cache, 2)).isTrue();
    }

    /** As where a replica is taken away and another one of the same keys is there already. */
    @Test
    void anItemBelongsToWhoChangedItLast() {
        ItemCache cache = new ItemCache(0);
        put(cache, replica, 1, 1);
        put(cache, other, 2, 1);
        replica.appliedLsn = 2;
        cache.evict();
        assertThat(knows(cache, 1)).as("not in its store yet").isTrue();
        cache.evictLater(replica);
        cache.cleanUp();
        assertThat(knows(cache, 1)).isTrue();
    }

    @Test
    void aChildDoesNotGoByWhatItsParentRemembers() {
        ItemCache cache = new ItemCache(Long.MAX_VALUE);
        put(cache, replica, 1, 1);
        assertThat(cache.find(other, Bytes.wrap(key(1)))).isNull();
    }

    @Test
    void aLateReadOfTheParentLeavesWhatItsChildHasCommitted() {
        ItemCache cache = new ItemCache(Long.MAX_VALUE);
        put(cache, other, 1, 1);
        cache.loaded(replica, 0, Bytes.wrap(key(1)), null);
        assertThat(cache.find(other, Bytes.wrap(key(1)))).isNotNull();
    }
}
