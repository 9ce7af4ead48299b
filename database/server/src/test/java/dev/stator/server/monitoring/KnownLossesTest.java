package dev.stator.server.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.stator.model.admin.ArchiveCall.Loss;
import dev.stator.model.admin.ArchiveCall.LossKind;
import dev.stator.model.admin.ArchiveCall.Losses;
import dev.stator.model.admin.ControlCall.LossListing;
import dev.stator.protocol.admin.AdminResponse;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class KnownLossesTest {
    private final KnownLosses losses = new KnownLosses();

    private void tell(long windows, boolean isComplete) {
        losses.update(
                new AdminResponse.Answered(
                        new LossListing(new Losses(0, windows, 0, List.of()), isComplete)));
    }

    @Test
    void onlyALeaderThatHasReadTheArchiveEndsTheAlarm() {
        tell(1, true);
        losses.update(new AdminResponse.NotLeader(Optional.empty()));
        tell(0, false);
        assertThat(losses.condition()).isPresent();

        tell(0, true);
        assertThat(losses.condition()).isEmpty();
    }

    @Test
    void aDeletionThatWaitsHasItsOwnAlarmWithTheCause() {
        Loss waiting =
                new Loss(
                        LossKind.BACKUP,
                        Loss.DELETION + 7,
                        Optional.empty(),
                        Optional.empty(),
                        "why");
        losses.update(
                new AdminResponse.Answered(
                        new LossListing(new Losses(0, 0, 0, List.of(waiting)), false)));
        assertThat(losses.condition()).isEmpty();
        assertThat(losses.deletion()).get().asString().contains("why");

        tell(0, true);
        assertThat(losses.deletion()).isEmpty();
    }
}
