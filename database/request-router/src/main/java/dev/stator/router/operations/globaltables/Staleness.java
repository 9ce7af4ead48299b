package dev.stator.router.operations.globaltables;

import static dev.stator.api.rules.SharedTables.globalOf;

import dev.stator.model.admin.ReplicationCall.EndedTable;
import dev.stator.model.admin.ReplicationCall.Lag;
import dev.stator.model.admin.ReplicationCall.PeerRegion;
import dev.stator.model.table.GlobalTable;
import dev.stator.model.table.TableDescriptor;
import dev.stator.model.table.TableStatus;
import dev.stator.protocol.globaltables.InboundLinks;
import dev.stator.protocol.globaltables.InboundLinks.InboundLink;
import java.time.Instant;
import java.util.Optional;

/** Computes how far a table lags behind its remote regions, for both listings and alarms. */
public final class Staleness {
    /** The normal staleness if the replicator has reported none, as below feature level 11. */
    private static final long NORMAL_MILLIS_MAX = 216_000;

    /** A table is stale this far above the normal staleness. */
    private static final long STALE_MILLIS = 45_000;

    /** A time further in the future than this comes from a wrong clock, and is ignored. */
    private static final long SKEW_MILLIS = 2_000;

    private Staleness() {}

    public static PeerRegion withLag(
            PeerRegion remote, InboundLinks inboundLinks, TableDescriptor table, long nowMillis) {
        boolean isNew =
                globalOf(table)
                        .replicaIn(remote.region())
                        .filter(it -> it.status() == GlobalTable.Status.CREATING)
                        .isPresent();
        if (table.isNewReplica() || (isNew && remote.receivedUpTo().isEmpty())) {
            return remote.withLag(Lag.NONE);
        }
        Optional<Long> receivedMillis =
                remote.receivedUpTo()
                        .map(Instant::toEpochMilli)
                        .filter(millis -> millis <= nowMillis + SKEW_MILLIS);
        long millis = Math.max(0, nowMillis - receivedMillis.orElse(table.completeSinceMillis()));
        InboundLink link =
                inboundLinks
                        .of(remote.region())
                        .orElse(new InboundLink(remote.region(), true, NORMAL_MILLIS_MAX));
        boolean isCaughtUp =
                receivedMillis.isPresent()
                        && remote.state().isWorking()
                        && !link.isRecovering()
                        && millis <= link.normalMillis();
        return remote.withLag(
                new Lag(
                        Optional.of(millis),
                        millis > link.normalMillis() + STALE_MILLIS,
                        isCaughtUp));
    }

    /** Returns the table if it has become regional, and no operator has accepted that. */
    public static Optional<EndedTable> endOf(TableDescriptor table) {
        GlobalTable.FormerReplicas former = table.settings().former();
        Optional<String> endedBy = Optional.of(former.endedBy()).filter(it -> !it.isEmpty());
        return table.status() != TableStatus.DELETING
                        && (endedBy.isPresent() || former.isIncomplete())
                ? Optional.of(
                        new EndedTable(
                                table.accountId(), table.name(), endedBy, former.isIncomplete()))
                : Optional.empty();
    }
}
