package dev.stator.archive.read;

import dev.stator.archive.manifest.Manifest;
import dev.stator.archive.manifest.ManifestExcerpt;
import dev.stator.archive.manifest.Manifests;
import dev.stator.archive.objects.DamagedObjectException;
import dev.stator.archive.sortedrun.Epoch;
import dev.stator.model.table.TableId;
import java.io.IOException;
import java.util.Optional;

/** The latest manifest that a reader has seen, or the section of it that was read last. */
final class LatestManifest {
    private final Manifests manifests;
    private ManifestExcerpt excerpt = ManifestExcerpt.of(Manifest.NONE);

    LatestManifest(Epoch epoch) {
        this.manifests = new Manifests(epoch);
    }

    Manifest get() {
        return excerpt.manifest();
    }

    ManifestExcerpt excerpt() {
        return excerpt;
    }

    /**
     * Reads a newer manifest if there is one. Damage is a transient failure here, because the
     * archiver publishes another manifest.
     */
    void refresh(TableId table) throws IOException {
        long known = get().head().number() - (excerpt.covers(table) ? 0 : 1);
        try {
            excerpt = manifests.latestAbove(known, Optional.of(table)).orElse(excerpt);
        } catch (DamagedObjectException e) {
            throw new IOException(e.getMessage() + "; the next manifest replaces it", e);
        }
        if (!excerpt.covers(table)) {
            throw new IOException("the latest manifest in " + manifests.prefix() + " is gone");
        }
    }
}
