package dev.stator.server.roles.globaltables;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.admin.ReplicationCall.EndedTable;
import dev.stator.model.admin.ReplicationCall.Lag;
import dev.stator.model.admin.ReplicationCall.ListReplication;
import dev.stator.model.admin.ReplicationCall.LostReplica;
import dev.stator.model.admin.ReplicationCall.PeerRegion;
import dev.stator.model.admin.ReplicationCall.ReplicatedTable;
import dev.stator.model.admin.ReplicationCall.Replication;
import dev.stator.model.error.ApiError;
import dev.stator.router.operations.admin.OperatorRequest;
import dev.stator.router.operations.admin.OperatorResponse;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class CaughtUpCheckTest {
    private List<Replication> pages = List.of();
    private long nowNanos;
    private int listings;

    private final CaughtUpCheck check =
            new CaughtUpCheck(
                    (_, request, answered, failed) -> {
                        var call = (ListReplication) ((OperatorRequest) request).call();
                        listings++;
                        if (pages.isEmpty()) {
                            failed.accept(new ApiError.ServiceUnavailable("no quorum"));
                        } else {
                            answered.accept(
                                    new OperatorResponse<>(
                                            call, pages.get(call.startAfter().isEmpty() ? 0 : 1)));
                        }
                    },
                    Runnable::run,
                    () -> nowNanos);

    private static Replication page(long staleSeconds, boolean isCaughtUp, boolean hasMore) {
        PeerRegion peer =
                PeerRegion.starting("west")
                        .withLag(new Lag(Optional.of(staleSeconds * 1_000), false, isCaughtUp));
        return new Replication(
                List.of(
                        new ReplicatedTable(
                                "1", "secret", "east", 0, Instant.EPOCH, false, 0, List.of(peer))),
                Optional.of("1").filter(_ -> hasMore),
                List.of(),
                List.of(),
                List.of());
    }

    private Optional<String> aSecondLater(Replication... listed) {
        pages = List.of(listed);
        nowNanos += TimeUnit.SECONDS.toNanos(1);
        return check.problem().join();
    }

    @Test
    void whatHadArrivedBeforeTheStartDoesNotCount() {
        assertThat(aSecondLater(page(2, true, false))).contains("it may lack writes of west");
        assertThat(aSecondLater(page(1, true, false))).isEmpty();
    }

    @Test
    void everyPageCountsAndSoDoesAFailure() {
        assertThat(aSecondLater(page(0, true, true), page(0, false, false))).isPresent();
        assertThat(aSecondLater()).contains("the state of replication cannot be read");
    }

    @Test
    void anEmptyOrRemovedRegionHasNotCaughtUp() {
        List<EndedTable> ended = List.of(new EndedTable("1", "secret", Optional.of("west"), false));

        assertThat(
                        aSecondLater(
                                new Replication(
                                        List.of(),
                                        Optional.empty(),
                                        List.of(),
                                        List.of(),
                                        List.of())))
                .contains("it has no global table");
        assertThat(
                        aSecondLater(
                                new Replication(
                                        page(0, true, false).tables(),
                                        Optional.empty(),
                                        ended,
                                        List.of(),
                                        List.of())))
                .contains("the replication of a table has ended");
        List<LostReplica> lost = List.of(new LostReplica("1", "other", "west"));
        assertThat(
                        aSecondLater(
                                new Replication(
                                        page(0, true, false).tables(),
                                        Optional.empty(),
                                        List.of(),
                                        List.of(),
                                        lost)))
                .contains("it has lost a replica");
    }

    @Test
    void callersShareAListing() {
        assertThat(aSecondLater(page(0, true, false))).isEmpty();
        assertThat(check.problem().join()).isEmpty();

        assertThat(listings).isOne();
    }
}
