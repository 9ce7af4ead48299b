package dev.stator.simulator.workload;

import dev.stator.model.Item;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** A backup that a client has asked for, and what its restores have shown. */
final class KnownBackup {
    final SimulatedTable source;
    final String arn;

    /** When the client called CreateBackup; empty for a system backup. */
    final OptionalLong calledNanos;

    /** What each restore must give: the items of the first one, or of the deleted table. */
    Optional<Set<Item>> items = Optional.empty();

    /** Whether a restore of it has been accepted. */
    boolean wasAvailable;

    KnownBackup(SimulatedTable source, String arn, OptionalLong calledNanos) {
        this.source = source;
        this.arn = arn;
        this.calledNanos = calledNanos;
    }
}
