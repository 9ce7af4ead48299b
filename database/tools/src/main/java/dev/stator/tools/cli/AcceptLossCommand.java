package dev.stator.tools.cli;

import dev.stator.model.admin.ArchiveCall.Archive;
import dev.stator.model.admin.ArchiveCall.DescribeArchive;
import dev.stator.model.admin.ControlCall.AcceptLoss;
import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.admin.AdminClient.Answered;
import dev.stator.tools.admin.FailedCallException.RefusedCallException;
import dev.stator.tools.report.LossTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** {@code stator admin accept-loss}. */
final class AcceptLossCommand extends AdminSubcommand {
    private final PositionalParamSpec named =
            PositionalParamSpec.builder()
                    .type(List.class)
                    .auxiliaryTypes(String.class)
                    .arity("0..*")
                    .paramLabel("LOSS")
                    .description(
                            "The loss to give up: its identifier in the list, or the ARN of a backup.")
                    .build();
    private final OptionSpec all =
            OptionSpec.builder("--all")
                    .type(boolean.class)
                    .defaultValue("false")
                    .description("Give up everything that is lost.")
                    .build();

    AcceptLossCommand(Terminal terminal) {
        super(
                terminal,
                "accept-loss",
                "Lists lost backups and restore points, or gives them up.",
                "Without arguments it only lists the losses. A loss that you give up cannot be restored afterwards, and no longer raises an alarm.",
                "A backup that you give up shows as DELETED for seven days. If the cluster no longer has an archive, giving up a recovery window disables the table's point-in-time recovery. The command needs feature level 10.",
                "The list also shows each deleted table that keeps its items, because the archive has no point in time of it yet. If you name one, the table goes without a system backup. --all leaves these out.",
                "A loss also ends when the backup is deleted or expires, or when the lost times leave the recovery period.");
        exitCodes(
                "Nothing is lost, or the losses that you named are given up.",
                "Losses remain, or the command failed.");
        spec().addPositional(named).addOption(all);
    }

    @Override
    int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
        List<String> names = Objects.requireNonNullElse(named.getValue(), List.of());
        boolean takesAll = all.getValue();
        if (takesAll && !names.isEmpty()) {
            throw new CommandLine.ParameterException(
                    spec().commandLine(), "give either --all or single losses");
        }
        Answered<Archive> response = client.call(new DescribeArchive(false));
        // A response lists only the first losses, so the list is fetched again after each
        // acceptance.
        long count = takesAll ? LossTable.of(response.answer()).count() : names.size();
        for (int i = 0; i < count; i++) {
            SequencedMap<String, String> listed = LossTable.of(response.answer()).acceptable();
            if (takesAll && listed.isEmpty()) {
                break;
            }
            String id = takesAll ? listed.firstEntry().getKey() : idOf(names.get(i));
            listed.putAll(LossTable.of(response.answer()).deletions());
            response = accept(client, id);
            if (!asJson) {
                out.println("given up: " + listed.getOrDefault(id, id));
            }
        }
        print(response, asJson, AcceptLossCommand::asText);
        return names.isEmpty() && LossTable.of(response.answer()).count() > 0
                ? ToolsCommand.FAILED
                : ToolsCommand.OK;
    }

    /** The archive may take longer to store an acceptance than a call may last. */
    private static Answered<Archive> accept(AdminClient client, String id)
            throws IOException, InterruptedException {
        try {
            client.call(new AcceptLoss(id));
        } catch (RefusedCallException e) {
            long sinceNanos = System.nanoTime();
            while (e.is("ResourceInUseException")
                    && System.nanoTime() - sinceNanos < STALLED_NANOS) {
                Thread.sleep(WAIT_STEP_MILLIS);
                Answered<Archive> response = client.call(new DescribeArchive(false));
                if (LossTable.of(response.answer()).isWithout(id)) {
                    return response;
                }
            }
            throw e;
        }
        return client.call(new DescribeArchive(false));
    }

    private static String idOf(String name) {
        return name.replaceFirst("^arn:[^/]*:([^:/]*):table/", "$1/");
    }

    private static String asText(Archive archive) {
        List<String> lines = new ArrayList<>(LossTable.of(archive).lostLines());
        lines.add(
                lines.isEmpty()
                        ? "no loss is left to accept"
                        : "These are available again once their objects can be read. To give them up for good, name them or add --all.");
        List<String> deletions = LossTable.of(archive).deletionLines();
        if (!deletions.isEmpty()) {
            lines.addAll(deletions);
            lines.add("To delete such a table without a system backup, name its deletion.");
        }
        return String.join(System.lineSeparator(), lines);
    }
}
