package dev.stator.tools.cli;

import dev.stator.model.admin.ControlCall.ArchiveChecked;
import dev.stator.model.admin.ControlCall.CheckArchive;
import dev.stator.model.table.OldEpoch;
import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.admin.AdminClient.Answered;
import dev.stator.tools.admin.FailedCallException.RefusedCallException;
import dev.stator.tools.report.ClusterRestorePlan;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * {@code stator admin archive-check}. Its argument is the location to keep, not the one to delete,
 * so that a typing error or an alias of a location makes the check fail.
 */
final class ArchiveCheckCommand extends AdminSubcommand {
    private final PositionalParamSpec location =
            PositionalParamSpec.builder()
                    .type(String.class)
                    .arity("1")
                    .required(true)
                    .paramLabel("PLACE")
                    .description(
                            "The place that you keep, as the setting 'archive' names it: a directory, or s3://BUCKET/PREFIX.")
                    .build();

    private final OptionSpec store =
            Flags.option(
                    "--archive-endpoint",
                    String.class,
                    "URL",
                    "The endpoint of that bucket, if the nodes have one.");

    private final OptionSpec wait =
            OptionSpec.builder("--wait")
                    .type(int.class)
                    .paramLabel("SECONDS")
                    .defaultValue("300")
                    .description(
                            "Wait this many seconds for what is unknown, 300 by default. They begin again once all objects are read.")
                    .build();

    ArchiveCheckCommand(Terminal terminal) {
        super(
                terminal,
                "archive-check",
                "Checks that the cluster needs no other place of its archive.",
                "Run it before you delete a former place. It reads all objects, and passes only if every storage node archives in PLACE with the same encryption key, and PLACE has every backup, all that is left of the earlier epochs of 35 days, and a new restore point of every table. A loss makes it fail until you accept it.",
                "It waits while a node or a store does not answer, a job runs, a backup is being created, or the archive has an open finding. It lists at most 20 problems, and needs feature level 11. In JSON, the check has passed if Problems and Unknown are empty.");
        exitCodes(
                "The cluster needs no other place.",
                "Another place is needed, something is lost, or that is unknown.");
        spec().addPositional(location).addOption(store).addOption(wait);
    }

    private String named() {
        String name = location.getValue();
        String endpoint = store.getValue();
        // A relative path refers to this command's working directory, not the node's.
        return (name.startsWith("s3:") ? name : Path.of(name).toAbsolutePath().normalize())
                + (endpoint == null ? "" : OldEpoch.AT + endpoint);
    }

    @Override
    int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
        int seconds = wait.getValue();
        if (seconds < 0) {
            throw new CommandLine.ParameterException(
                    spec().commandLine(), "--wait must not be negative");
        }
        Answered<ArchiveChecked> last =
                await(
                        client,
                        new CheckArchive(named(), new SecureRandom().nextInt(Integer.MAX_VALUE)),
                        TimeUnit.SECONDS.toNanos(seconds));
        print(last, asJson, this::asText);
        return last.answer().hasPassed() ? ToolsCommand.OK : ToolsCommand.FAILED;
    }

    /**
     * Polls until the check has a result. Errors are retried, because the nodes may have just been
     * restarted.
     */
    private static Answered<ArchiveChecked> await(
            AdminClient client, CheckArchive call, long waitNanos)
            throws IOException, InterruptedException {
        long sinceNanos = System.nanoTime();
        boolean wasReading = false;
        while (true) {
            try {
                Answered<ArchiveChecked> response = client.call(call);
                ArchiveChecked checked = response.answer();
                if (wasReading) {
                    sinceNanos = System.nanoTime();
                }
                wasReading = checked.reading();
                if (checked.hasPassed()
                        || !checked.problems().isEmpty()
                        || (!wasReading && System.nanoTime() - sinceNanos >= waitNanos)) {
                    return response;
                }
            } catch (IOException e) {
                if (e instanceof RefusedCallException
                        || (!wasReading && System.nanoTime() - sinceNanos >= waitNanos)) {
                    throw e;
                }
                sinceNanos = wasReading ? System.nanoTime() : sinceNanos;
                wasReading = false;
            }
            Thread.sleep(WAIT_STEP_MILLIS);
        }
    }

    private String asText(ArchiveChecked checked) {
        if (checked.hasPassed()) {
            return "complete: the cluster needs no other place than " + named();
        }
        boolean isKnown = !checked.problems().isEmpty();
        return Stream.concat(
                        Stream.of((isKnown ? "incomplete" : "unknown") + ": delete nothing"),
                        (isKnown ? checked.problems() : checked.unknown())
                                .stream().map(reason -> "  " + ClusterRestorePlan.sanitize(reason)))
                .collect(Collectors.joining(System.lineSeparator()));
    }
}
