package dev.stator.archive.manifest;

import dev.stator.model.table.TableId;
import dev.stator.protocol.archive.ArchiveStatus.CompactedUploads;
import java.util.List;

/**
 * Consecutive tables of a large manifest, up to the first of the next section. Later manifests of
 * the same term share it while its tables get nothing but watermarks of idle groups.
 *
 * @param number of the manifest that has stored it
 * @param serial that manifest's {@link Manifest.Head#serial}
 * @param compacted that manifest's log objects. The section lacks the watermarks of later ones
 */
public record Section(TableId first, long number, long serial, List<CompactedUploads> compacted) {}
