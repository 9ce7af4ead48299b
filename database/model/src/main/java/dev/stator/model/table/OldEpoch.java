package dev.stator.model.table;

import dev.stator.generator.Signed;

/**
 * One epoch in the archive of another cluster, or one that this cluster has left. This cluster
 * reads it, and never changes it.
 *
 * @param location a directory, or {@code s3://BUCKET/PREFIX}
 * @param cluster the identifier of the cluster that has written it
 */
public record OldEpoch(String location, String cluster, @Signed long epoch) {
    /**
     * Stands between a bucket and its endpoint in a location that the cluster has recorded itself.
     */
    public static final String AT = " at ";

    FieldWriter write() {
        return new FieldWriter()
                .string("Place", location)
                .string("Cluster", cluster)
                .number("Epoch", epoch);
    }

    static OldEpoch read(FieldReader reader) {
        return new OldEpoch(
                reader.string("Place"), reader.string("Cluster"), reader.number("Epoch"));
    }
}
