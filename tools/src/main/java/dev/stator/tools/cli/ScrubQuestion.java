package dev.stator.tools.cli;

import dev.stator.model.admin.ArchiveCall.DescribeArchive;
import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.admin.FailedCallException.RefusedCallException;
import dev.stator.tools.report.ScrubTable;
import dev.stator.tools.report.WantedScrub;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** {@code stator admin scrub}. */
final class ScrubQuestion extends Question {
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

    ScrubQuestion(Terminal terminal) {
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
        ScrubTable first = list(client, Optional.empty());
        if (!now.<Boolean>getValue()) {
            out.println(asJson ? first.asJson(List.of()) : first.forPeople());
            return ToolsCommand.OK;
        }
        if (!first.isOn()) {
            throw new IOException("the scrub needs feature level 9, which is not in force");
        }
        WantedScrub wanted = await(client);
        out.println(asJson ? wanted.asJson() : wanted.forPeople());
        return wanted.outcome() == WantedScrub.Outcome.EQUAL
                ? ToolsCommand.OK
                : ToolsCommand.FAILED;
    }

    /** Errors are waited out: healing a leader of the system group moves the control plane. */
    private WantedScrub await(AdminClient client) throws IOException, InterruptedException {
        WantedScrub wanted = new WantedScrub(table.getValue() == null);
        long movedNanos = System.nanoTime();
        while (true) {
            boolean isStalled = System.nanoTime() - movedNanos >= STALLED_NANOS;
            try {
                if (wanted.take(list(client, Optional.of(wanted)))) {
                    movedNanos = System.nanoTime();
                    isStalled = false;
                }
                if (wanted.isDone() || isStalled) {
                    return wanted;
                }
            } catch (IOException e) {
                if (isStalled || e instanceof RefusedCallException) {
                    throw e;
                }
            }
            Thread.sleep(SCRUB_STEP_MILLIS);
        }
    }

    private ScrubTable list(AdminClient client, Optional<WantedScrub> wanted)
            throws IOException, InterruptedException {
        ScrubTable all =
                client.scrubs(
                        wanted.<Map<String, Long>>map(WantedScrub::awaited).orElse(Map.of()),
                        wanted.filter(WantedScrub::asksForFiles).isPresent());
        if (all.isOn()) {
            boolean checks = wanted.filter(WantedScrub::asksForObjects).isPresent();
            all.addArchive(client.ask(new DescribeArchive(checks)));
        }
        String name = table.getValue();
        if (name != null && !all.keepOnly(name)) {
            throw new RefusedCallException("", "there is no table '" + name + "'");
        }
        return all;
    }
}
