package dev.stator.server.roles.archive;

import dev.stator.archive.manifest.Manifests;
import dev.stator.archive.objects.BlockSeal;
import dev.stator.archive.objects.DamagedObjectException;
import dev.stator.archive.objects.ObjectStore;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.model.table.TableId;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * Lets a node create objects only once its keys have opened its cluster's manifests. With a wrong
 * key file it would otherwise upload what the archiver can never compact, and without one it would
 * upload items in the clear. Its spool keeps the changes until it is started with the right file.
 */
final class KeyCheckedObjectStore implements ObjectStore {
    private static final int EPOCHS_MAX = 16;

    /** Sorts after the names of all objects of an epoch, when it follows the epoch's prefix. */
    private static final String END_OF_EPOCH = "z";

    private final ObjectStore store;
    private final BlockSeal seal;
    private final String cluster;
    private volatile boolean isChecked;

    KeyCheckedObjectStore(ObjectStore store, BlockSeal seal, String cluster) {
        this.store = store;
        this.seal = seal;
        this.cluster = cluster;
    }

    @Override
    public boolean create(String name, byte[] bytes) throws IOException {
        if (!isChecked) {
            openManifests();
            isChecked = true;
        }
        return store.create(name, bytes);
    }

    private void openManifests() throws IOException {
        String after = "";
        for (int i = 0; i < EPOCHS_MAX; i++) {
            List<Listed> next = store.list(cluster + "/", after, 1);
            String digits = next.isEmpty() ? "" : next.getFirst().name().split("/", -1)[1];
            if (!digits.matches("[0-9a-f]{16}")) {
                return; // Epochs sort before the log objects.
            }
            Epoch epoch = new Epoch(store, seal, cluster, HexFormat.fromHexDigitsToLong(digits));
            try {
                var _ = new Manifests(epoch).latestAbove(0, Optional.of(TableId.NONE));
            } catch (DamagedObjectException _) {
                // The archiver reports the damage. It does not show that the keys are wrong.
            }
            after = epoch.prefix() + END_OF_EPOCH;
        }
    }

    @Override
    public byte[] read(String name) throws IOException {
        return store.read(name);
    }

    @Override
    public byte[] read(String name, long offset, int length) throws IOException {
        return store.read(name, offset, length);
    }

    @Override
    public List<Listed> list(String prefix, String after, int limit) throws IOException {
        return store.list(prefix, after, limit);
    }

    @Override
    public void delete(String name) throws IOException {
        store.delete(name);
    }
}
