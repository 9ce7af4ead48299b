package dev.stator.api.shapes;

import dev.stator.model.table.BillingMode;
import java.util.List;
import java.util.Optional;

/**
 * What a restored table is to have in place of the source's settings. An absent list of indexes
 * keeps all of them.
 *
 * @param throughput of the table alone
 */
public record RestoreOverrides(
        Optional<BillingMode> billingMode,
        ThroughputSettings throughput,
        Optional<List<LocalSecondaryIndex>> localIndexes,
        Optional<List<GlobalSecondaryIndex>> globalIndexes,
        Optional<List<VectorIndex>> vectorIndexes,
        Optional<SseSpecification> sse) {
    public static final RestoreOverrides NONE =
            new RestoreOverrides(
                    Optional.empty(),
                    ThroughputSettings.NONE,
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty());

    public RestoreOverrides {
        localIndexes = localIndexes.map(List::copyOf);
        globalIndexes = globalIndexes.map(List::copyOf);
    }
}
