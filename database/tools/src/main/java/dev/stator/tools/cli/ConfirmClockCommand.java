package dev.stator.tools.cli;

import dev.stator.model.admin.ArchiveCall.Archive;
import dev.stator.model.admin.ArchiveCall.ArchiveState;
import dev.stator.model.admin.ArchiveCall.DescribeArchive;
import dev.stator.model.admin.ControlCall.AcceptLoss;
import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.admin.AdminClient.Answered;
import dev.stator.tools.admin.FailedCallException.RefusedCallException;
import dev.stator.tools.admin.FailedCallException.UnsupportedCallException;
import dev.stator.tools.cli.AdminSubcommand.Terminal;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** {@code stator admin confirm-clock}. */
final class ConfirmClockCommand extends AdminSubcommand {
    /** Leaders report a jump for five minutes, and watermarks follow a minute later. */
    private static final long WAIT_NANOS = TimeUnit.MINUTES.toNanos(10);

    private static final long STEP_MILLIS = 2_000;

    /** The confirmation is resent, since a new leader of the control plane does not know of it. */
    private static final int STEPS_PER_CALL = 15;

    ConfirmClockCommand(Terminal terminal) {
        super(
                terminal,
                "confirm-clock",
                "Lets backups and restore points resume after the clocks were ahead.",
                "Run it only when the clocks of the nodes are right. The archive then gives up its restore points that lie in the future. Unless they have jumped ahead and were corrected before the skipped time had passed, it also gives up the hour before, or the whole recovery window if they were ahead by over 15 minutes. Backups stay.",
                "The command changes nothing while the archive is not ahead of the clocks. It waits up to 10 minutes for new restore points, and needs feature level 10.");
        exitCodes(
                "No recovery window is held up by a wrong clock.",
                "One still is, or the command failed.");
    }

    @Override
    int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
        long beganNanos = System.nanoTime();
        String refusal = "";
        for (int step = 0; ; step++) {
            if (step % STEPS_PER_CALL == 0) {
                refusal = confirm(client);
            }
            Answered<Archive> response = client.call(new DescribeArchive(false));
            if (!isHeldUp(response.answer())) {
                return print(
                        response, asJson, _ -> "no recovery window is held up by a wrong clock");
            }
            if (System.nanoTime() - beganNanos >= WAIT_NANOS) {
                throw new IOException(
                        "recovery windows are still held up%s; check the clocks and 'stator admin archive'"
                                .formatted(refusal));
            }
            Thread.sleep(STEP_MILLIS);
        }
    }

    /**
     * Sends the confirmation. Returns why it was refused, or the empty string. An earlier release
     * ends most gaps by itself.
     */
    private static String confirm(AdminClient client) throws IOException, InterruptedException {
        try {
            client.call(AcceptLoss.FUTURE);
            return "";
        } catch (RefusedCallException e) {
            if (e instanceof UnsupportedCallException || !e.is("ValidationException")) {
                throw e;
            }
            return ", and the node that maintains the archive runs an earlier release";
        }
    }

    /**
     * Returns whether a wrong clock may still hold up a recovery window. Findings alone do not show
     * that: there is none yet for an unread archive, or for a window that ends in the future.
     */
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
