package dev.stator.archive.manifest;

import dev.stator.model.table.TableId;
import java.util.Optional;

/**
 * A manifest with only the tables of a range of ids.
 *
 * @param next the first table that is left out after them
 */
public record ManifestExcerpt(Manifest manifest, TableId first, Optional<TableId> next) {
    public static ManifestExcerpt of(Manifest manifest) {
        return new ManifestExcerpt(manifest, TableId.NONE, Optional.empty());
    }

    public boolean covers(TableId table) {
        return first.compareTo(table) <= 0
                && next.stream().allMatch(end -> table.compareTo(end) < 0);
    }

    /**
     * Returns whether a table in this excerpt's range is absent, although the manifest has a newer
     * table.
     */
    public boolean skips(TableId table) {
        return manifest.table(table).isEmpty()
                && (next.isPresent()
                        || manifest.tables().stream()
                                .anyMatch(other -> other.id().compareTo(table) > 0));
    }
}
