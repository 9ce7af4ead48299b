package dev.stator.server.roles.globaltables;

import dev.stator.api.catalogue.Operation;
import dev.stator.model.admin.ReplicationCall.ListReplication;
import dev.stator.model.admin.ReplicationCall.PeerRegion;
import dev.stator.model.admin.ReplicationCall.ReplicatedTable;
import dev.stator.model.admin.ReplicationCall.Replication;
import dev.stator.model.table.SystemAccount;
import dev.stator.router.consumertable.RequestPort;
import dev.stator.router.operations.admin.OperatorRequest;
import dev.stator.router.operations.admin.OperatorResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reports to a load balancer whether this region has caught up with the others. Callers are not
 * authenticated, so the answer names no table, and all callers share one listing. Any thread may
 * use it.
 */
final class CaughtUpCheck {
    /**
     * An answer is reused for this long, plus the time that its listing took, of which at most two
     * seconds count.
     */
    private static final long REUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final RequestPort requests;
    private final Executor owner;
    private final LongSupplier nanoClock;
    private final long startedNanos;

    private @Nullable CompletableFuture<Optional<String>> last;
    private long expiresNanos;

    /**
     * @param owner the thread that may use the port
     */
    CaughtUpCheck(RequestPort requests, Executor owner, LongSupplier nanoClock) {
        this.requests = requests;
        this.owner = owner;
        this.nanoClock = nanoClock;
        startedNanos = nanoClock.getAsLong();
    }

    /** Returns why the region has not caught up; empty if it has. */
    synchronized CompletableFuture<Optional<String>> problem() {
        long nowNanos = nanoClock.getAsLong();
        if (last == null || (last.isDone() && nowNanos - expiresNanos >= 0)) {
            ReplicationListing listing = new ReplicationListing(nowNanos);
            last = listing.result;
            owner.execute(() -> listing.read(Optional.empty()));
        }
        return last;
    }

    private synchronized void expireAfter(long beganNanos) {
        long nowNanos = nanoClock.getAsLong();
        expiresNanos = nowNanos + REUSE_NANOS + Math.min(nowNanos - beganNanos, 8 * REUSE_NANOS);
    }

    private final class ReplicationListing {
        final CompletableFuture<Optional<String>> result = new CompletableFuture<>();
        private final long beganNanos;
        private boolean hasTables;

        ReplicationListing(long beganNanos) {
            this.beganNanos = beganNanos;
        }

        void read(Optional<String> after) {
            requests.run(
                    SystemAccount.ID,
                    new OperatorRequest(Operation.LIST_REPLICATION, new ListReplication(after)),
                    response -> onPage((Replication) ((OperatorResponse<?>) response).answer()),
                    _ -> end(Optional.of("the state of replication cannot be read")));
        }

        private void onPage(Replication page) {
            hasTables |=
                    !page.tables().isEmpty()
                            || page.removed().stream().anyMatch(it -> !it.removedHere());
            Optional<String> problem =
                    page.ended().isEmpty() && page.lost().isEmpty()
                            ? page.tables().stream()
                                    .map(ReplicatedTable::peers)
                                    .flatMap(remotes -> remotes.stream())
                                    .filter(remote -> !isCaughtUp(remote))
                                    .findFirst()
                                    .map(remote -> "it may lack writes of " + remote.region())
                            : Optional.of(
                                    page.ended().isEmpty()
                                            ? "it has lost a replica"
                                            : "the replication of a table has ended");
            if (problem.isEmpty() && page.lastTable().isPresent()) {
                read(page.lastTable());
            } else {
                // A region that has come back empty has no global table.
                end(
                        problem.or(() ->
                                hasTables
                                        ? Optional.empty()
                                        : Optional.of("it has no global table")));
            }
        }

        /**
         * Trusts only progress from after this process started. Earlier stored progress may belong
         * to a copy of the cluster.
         */
        private boolean isCaughtUp(PeerRegion remote) {
            return remote.lag().caughtUp()
                    && remote.lag().stalenessMillis().orElse(0L)
                            < TimeUnit.NANOSECONDS.toMillis(beganNanos - startedNanos);
        }

        private void end(Optional<String> problem) {
            expireAfter(beganNanos);
            result.complete(problem);
        }
    }
}
