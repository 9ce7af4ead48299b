package dev.stator.tools.cli;

import dev.stator.model.admin.ArchiveCall.DescribeArchive;
import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.admin.FailedCallException.RefusedCallException;
import dev.stator.tools.report.RowBuffer;
import dev.stator.tools.report.ScrubTable;
import dev.stator.tools.report.ScrubTracker;
import java.io.IOException;
import java.util.Collections;
import java.util.Optional;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** {@code stator admin scrub}. */
final class ScrubCommand extends AdminSubcommand {
    private static final long SCRUB_STEP_MILLIS = 200;

    private final PositionalParamSpec table =
            PositionalParamSpec.builder()
                    .type(String.class)
                    .arity("0..1")
                    .paramLabel("TABLE")
                    .description(
                            "Only this table and its indexes. Without it, --now also checks the files of the nodes.")
                    .build();
    private final OptionSpec now =
            Flags.flag(
                    "--now",
                    "Compare the replicas now, and wait for the result. It gives up after a minute without progress. In JSON, Status is EQUAL, FINDINGS or NOT_VERIFIED.");

    ScrubCommand(Terminal terminal) {
        super(
                terminal,
                "scrub",
                "Shows when each partition's replicas were compared, and what differed.",
                "The scrub compares the replicas with each other and with the archive, in the background. With --now, the last line begins with 'equal', 'findings' or 'not verified'. After a repair, run it again to see 'equal'.",
                "'verified' is the start of the last pass that compared all copies. A replica is 'not verified' if it was down, lagging, damaged or being rebuilt. The archive is 'not verified' if it was unreachable, behind or damaged, or had a gap. Such a pass is repeated after an eighth of the scrub period. A new partition gets its first pass within an hour.",
                "A partition keeps eight findings. Those of the kinds 'unreadable' and 'wrong' are listed for seven days, and the others until a complete pass no longer finds them.");
        exitCodes(
                "The list was printed. With --now: all copies are equal.",
                "The command failed. With --now: copies differed, or were not all compared.");
        spec().addPositional(table).addOption(now);
    }

    @Override
    int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
        try (RowBuffer rows = new RowBuffer(asJson)) {
            return run(client, rows);
        }
    }

    private int run(AdminClient client, RowBuffer rows) throws IOException, InterruptedException {
        ScrubTable first = new ScrubTable(rows, Optional.ofNullable(table.getValue()));
        client.scrubs(Collections.emptyIterator(), false, first::add);
        finish(client, first, rows, false);
        if (!now.<Boolean>getValue()) {
            first.print(out);
            return ToolsCommand.OK;
        }
        if (!first.isOn()) {
            throw new IOException("the scrub needs feature level 9, which is not in force");
        }
        ScrubTracker tracker = new ScrubTracker(first, table.getValue() == null);
        await(client, tracker, rows);
        tracker.print(out);
        return tracker.outcome() == ScrubTracker.ScrubOutcome.EQUAL
                ? ToolsCommand.OK
                : ToolsCommand.FAILED;
    }

    /**
     * Polls until the scrub is done or stalls. Errors are retried, since repairing the system
     * group's leader moves the control plane.
     */
    private void await(AdminClient client, ScrubTracker tracker, RowBuffer rows)
            throws IOException, InterruptedException {
        long movedNanos = System.nanoTime();
        while (true) {
            boolean isStalled = System.nanoTime() - movedNanos >= STALLED_NANOS;
            try {
                ScrubTable listing = new ScrubTable(rows, Optional.ofNullable(table.getValue()));
                ScrubTracker.GroupCounts counts = new ScrubTracker.GroupCounts();
                client.scrubs(
                        tracker.awaited(),
                        tracker.asksForFiles(),
                        page -> tracker.count(listing.add(page), counts));
                finish(client, listing, rows, tracker.asksForObjects());
                if (tracker.update(listing, counts)) {
                    movedNanos = System.nanoTime();
                    isStalled = false;
                }
                if (tracker.isDone() || isStalled) {
                    return;
                }
            } catch (IOException e) {
                if (isStalled || e instanceof RefusedCallException) {
                    throw e;
                }
            }
            Thread.sleep(SCRUB_STEP_MILLIS);
        }
    }

    private void finish(AdminClient client, ScrubTable all, RowBuffer rows, boolean checksObjects)
            throws IOException, InterruptedException {
        if (all.isOn()) {
            all.addArchive(client.ask(new DescribeArchive(checksObjects)));
        }
        String name = table.getValue();
        if (name != null && rows.isEmpty()) {
            throw new RefusedCallException("", "there is no table '" + name + "'");
        }
    }
}
