package dev.stator.server.roles.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.archive.manifest.Manifest;
import dev.stator.archive.manifest.Manifests;
import dev.stator.archive.manifest.Sharing;
import dev.stator.archive.objects.ArchiveKey;
import dev.stator.archive.objects.BlockSeal;
import dev.stator.archive.objects.MemoryObjectStore;
import dev.stator.archive.objects.ObjectStore;
import dev.stator.archive.objects.WrongKeyException;
import dev.stator.archive.sortedrun.Epoch;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class KeyCheckedObjectStoreTest {
    private final ObjectStore store = new MemoryObjectStore();

    private static BlockSeal seal(int... keys) {
        return new BlockSeal(
                Arrays.stream(keys)
                        .mapToObj(key ->
                                new ArchiveKey(
                                        Arrays.copyOf(new byte[] {(byte) key}, ArchiveKey.BYTES)))
                        .toList());
    }

    private void publish(long epoch, BlockSeal seal) throws IOException {
        Manifest.Head head = new Manifest.Head(1, 1, 1, 0, 0, 0);
        new Manifests(new Epoch(store, seal, "c", epoch))
                .publish(
                        new Manifest(
                                head, List.of(), List.of(), List.of(), List.of(), Sharing.NONE));
    }

    private boolean upload(String cluster, BlockSeal seal) throws IOException {
        return new KeyCheckedObjectStore(store, seal, cluster)
                .create(cluster + "/logs/1", new byte[1]);
    }

    @Test
    void aNodeUploadsOnlyWithTheKeysOfItsClustersManifests() throws IOException {
        publish(1, BlockSeal.PLAIN);
        publish(2, seal(1));

        for (BlockSeal wrong : List.of(BlockSeal.PLAIN, seal(2))) {
            assertThatThrownBy(() -> upload("c", wrong)).isInstanceOf(WrongKeyException.class);
        }
        assertThat(store.list("c/logs/", "", 1)).isEmpty();

        assertThat(upload("c", seal(2, 1))).isTrue();
        assertThat(upload("other", seal(2))).isTrue();
    }

    @Test
    void aDamagedManifestHoldsNoUploadUp() throws IOException {
        store.create(new Manifests(new Epoch(store, seal(1), "c", 1)).nameOf(1), new byte[20]);
        assertThat(upload("c", seal(1))).isTrue();
    }
}
