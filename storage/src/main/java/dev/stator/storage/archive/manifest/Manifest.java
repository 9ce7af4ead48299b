package dev.stator.storage.archive.manifest;

import dev.stator.core.wire.ArchiveStatus.Folded;
import dev.stator.model.table.TableId;
import dev.stator.storage.archive.layer.Layer;
import java.util.List;
import java.util.Optional;

/**
 * One state of an epoch. It is complete: a reader needs no other manifest.
 *
 * @param folded the log objects whose records the layers and chains have
 * @param tables in the order of their ids
 * @param findings the most recent, the oldest first
 */
public record Manifest(
        Head head,
        List<Folded> folded,
        List<Layer> layers,
        List<TableHistory> tables,
        List<Finding> findings,
        Sharing sharing) {

    /** The highest version of the format. */
    public static final int VERSION = 2;

    /** Stands for the manifest of an epoch that has none. */
    public static final Manifest NONE =
            new Manifest(
                    new Head(1, 0, 0, 0, 0, 0),
                    List.of(),
                    List.of(),
                    List.of(),
                    List.of(),
                    Sharing.NONE);

    public Manifest {
        folded = List.copyOf(folded);
        layers = List.copyOf(layers);
        tables = List.copyOf(tables);
        findings = List.copyOf(findings);
    }

    /**
     * @param version of the format. Version 1 stores nothing that version 2 has added
     * @param number counts the epoch's manifests from 1
     * @param token of the tenure that has published it
     * @param fullMergeMicros when the last merge of all layers began
     * @param retentionMicros the time by which things expire; in version 1 that of the publication
     */
    public record Head(
            int version,
            long number,
            long token,
            long publishedMicros,
            long fullMergeMicros,
            long retentionMicros) {}

    public Optional<TableHistory> table(TableId id) {
        return tables.stream().filter(table -> table.id().equals(id)).findFirst();
    }

    public long groupCount() {
        return tables.stream().mapToLong(table -> table.chains().size()).sum();
    }

    public Manifest with(List<TableHistory> others) {
        return new Manifest(head, folded, layers, others, findings, sharing);
    }

    /** Returns when the epoch took in the first of its tables. */
    public long beganMicros() {
        return tables.stream()
                .mapToLong(table -> table.retention().beganMicros())
                .min()
                .orElse(head.publishedMicros());
    }

    /**
     * Returns whether it is older than another epoch, which a running cluster notes within seconds.
     */
    public boolean precedes(long epoch, long beganMicros) {
        return head.version() >= 2
                && sharing.seen(epoch).isEmpty()
                && head.publishedMicros() < beganMicros;
    }
}
