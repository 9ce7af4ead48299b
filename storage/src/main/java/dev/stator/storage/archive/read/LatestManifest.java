package dev.stator.storage.archive.read;

import dev.stator.storage.archive.layer.Epoch;
import dev.stator.storage.archive.manifest.Manifest;
import dev.stator.storage.archive.manifest.Manifests;
import dev.stator.storage.archive.objects.DamagedObjectException;
import java.io.IOException;

/** The latest manifest that a reader has seen. */
final class LatestManifest {
    private final Manifests manifests;
    private Manifest manifest = Manifest.NONE;

    LatestManifest(Epoch epoch) {
        this.manifests = new Manifests(epoch);
    }

    Manifest get() {
        return manifest;
    }

    /** Damage is a passing failure here, because the archivist publishes another manifest. */
    void refresh() throws IOException {
        try {
            manifest = manifests.latestAbove(manifest.head().number()).orElse(manifest);
        } catch (DamagedObjectException e) {
            throw new IOException(e.getMessage() + "; the next manifest replaces it", e);
        }
    }
}
