package dev.stator.archive.manifest;

import dev.stator.model.table.TableId;
import java.util.Optional;

/**
 * A manifest with only the tables of a range of ids.
 *
 * @param next the first table that is left out after them
 */
public record Excerpt(Manifest manifest, TableId first, Optional<TableId> next) {
    public static Excerpt whole(Manifest manifest) {
        return new Excerpt(manifest, TableId.NONE, Optional.empty());
    }

    public boolean covers(TableId table) {
        return first.compareTo(table) <= 0
                && next.stream().allMatch(end -> table.compareTo(end) < 0);
    }

    /** Returns whether the manifest lacks a table that this covers, and has a younger one. */
    public boolean skips(TableId table) {
        return manifest.table(table).isEmpty()
                && (next.isPresent()
                        || manifest.tables().stream()
                                .anyMatch(other -> other.id().compareTo(table) > 0));
    }
}
