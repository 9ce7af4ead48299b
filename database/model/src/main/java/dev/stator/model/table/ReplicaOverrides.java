package dev.stator.model.table;

import dev.stator.generator.Signed;
import dev.stator.generator.Withers;
import java.util.Collections;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The settings in which one replica of a global table differs from the others.
 *
 * @param reads by the name of the global index, or {@link #OF_TABLE}
 */
@Withers
public record ReplicaOverrides(
        @Nullable String kmsKeyId,
        @Nullable TableClass tableClass,
        SequencedMap<String, Reads> reads)
        implements ReplicaOverridesWithers {
    public static final String OF_TABLE = "";
    public static final ReplicaOverrides NONE = new ReplicaOverrides(null, null, new TreeMap<>());

    public ReplicaOverrides {
        reads = Collections.unmodifiableSortedMap(new TreeMap<>(reads));
    }

    /**
     * @param units the provisioned read capacity
     * @param limit the maximum of on-demand reads; -1 for none
     */
    public record Reads(@Signed @Nullable Long units, @Signed @Nullable Long limit) {
        public static final Reads NONE = new Reads(null, null);
    }

    public Reads readsOf(String indexName) {
        return reads.getOrDefault(indexName, Reads.NONE);
    }

    /** Returns these overrides with those of a later request. */
    public ReplicaOverrides plus(ReplicaOverrides later) {
        SequencedMap<String, Reads> all = new TreeMap<>(reads);
        all.putAll(later.reads);
        return new ReplicaOverrides(
                later.kmsKeyId == null ? kmsKeyId : later.kmsKeyId,
                later.tableClass == null ? tableClass : later.tableClass,
                all);
    }

    public ReplicaOverrides withoutReads(Predicate<String> indexName) {
        SequencedMap<String, Reads> kept = new TreeMap<>(reads);
        kept.keySet().removeIf(indexName);
        return withReads(kept);
    }
}
