package dev.stator.tools.cli;

import dev.stator.model.admin.ArchiveCall.Archive;
import dev.stator.model.admin.ArchiveCall.ArchiveState;
import dev.stator.model.admin.ArchiveCall.DescribeArchive;
import dev.stator.model.admin.ControlCall.ClockConfirmed;
import dev.stator.model.admin.ControlCall.ConfirmClock;
import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.admin.AdminClient.Answered;
import dev.stator.tools.cli.Question.Terminal;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** {@code stator admin confirm-clock}. */
final class ConfirmClockQuestion extends Question {
    /** Leaders report a jump for five minutes, and watermarks follow a minute later. */
    private static final long WAIT_NANOS = TimeUnit.MINUTES.toNanos(10);

    private static final long STEP_MILLIS = 2_000;

    /** A new leader of the control plane must be told again. */
    private static final int STEPS_PER_CALL = 15;

    ConfirmClockQuestion(Terminal terminal) {
        super(
                terminal,
                "confirm-clock",
                "Lets backups and restore points resume after the clocks were ahead.",
                "Run it only when the clocks of the nodes are right. The archive then gives up its restore points that lie in the future. Unless they have jumped ahead and were corrected before the skipped time had passed, it also gives up the hour before, or the whole recovery window if they were ahead by over 15 minutes. Backups stay.",
                "The command changes nothing while the archive is not ahead of the clocks. It waits up to 10 minutes for new restore points, and needs feature level 11.");
        exitCodes(
                "No recovery window is held up by a wrong clock.",
                "One still is, or the command failed.");
    }

    @Override
    int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
        long beganNanos = System.nanoTime();
        Answered<ClockConfirmed> told = client.call(new ConfirmClock());
        for (int step = 1; ; step++) {
            if (!isHeldUp(client.call(new DescribeArchive(false)).answer())) {
                return print(
                        told,
                        asJson,
                        now ->
                                "the clock is confirmed at %s, and no recovery window is held up"
                                        .formatted(now.time()));
            }
            if (System.nanoTime() - beganNanos >= WAIT_NANOS) {
                throw new IOException(
                        "recovery windows are still held up at %s by the cluster's time; check the clocks and 'stator admin archive'"
                                .formatted(told.answer().time()));
            }
            Thread.sleep(STEP_MILLIS);
            told = step % STEPS_PER_CALL == 0 ? client.call(new ConfirmClock()) : told;
        }
    }

    /** An archive that is not read yet, or a window that ends in the future, has no finding yet. */
    private static boolean isHeldUp(Archive archive) {
        return archive.state() == ArchiveState.OPENING
                || (!archive.tables().isEmpty()
                        && archive.tables().stream().allMatch(table -> table.window().isEmpty()))
                || archive.findings().stream()
                        .anyMatch(finding -> finding.open() && finding.kind().equals("LATE_WRITE"))
                || archive.tables().stream()
                        .flatMap(table -> table.window().stream())
                        .anyMatch(window ->
                                archive.now()
                                        .filter(now -> window.latest().isAfter(now.plusSeconds(1)))
                                        .isPresent());
    }
}
