package dev.stator.server.roles.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.stator.archive.objects.MemoryObjectStore;
import dev.stator.archive.objects.ObjectStore;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class BoundedObjectStoreTest {
    @Test
    void aFullStoreRefusesLogObjectsUntilTheArchiverHasFreedSpace() throws IOException {
        ObjectStore kept = new MemoryObjectStore();
        kept.create("c/e/of-the-last-run", new byte[100]);
        ObjectStore store = BoundedObjectStore.inMemory(kept, 100);
        store.create("c/logs/1", new byte[51]);

        assertThatThrownBy(() -> store.create("c/logs/2", new byte[1]))
                .hasMessageContaining("--archive-size");
        assertThat(store.create("c/e/merged", new byte[60])).isTrue();
        store.delete("c/e/of-the-last-run");

        assertThat(store.create("c/logs/2", new byte[1])).isTrue();
    }
}
