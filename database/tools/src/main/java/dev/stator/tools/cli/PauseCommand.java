package dev.stator.tools.cli;

import dev.stator.model.admin.LinkCall;
import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.cli.AdminSubcommand.Terminal;
import java.io.IOException;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.PositionalParamSpec;

/** {@code stator admin pause-replication} and {@code resume-replication}. */
final class PauseCommand extends AdminSubcommand {
    private final boolean pauses;
    private final PositionalParamSpec region =
            PositionalParamSpec.builder()
                    .type(String.class)
                    .arity("0..1")
                    .paramLabel("REGION")
                    .description("The other region. Default: all other regions.")
                    .build();

    PauseCommand(Terminal terminal, boolean pauses) {
        super(
                terminal,
                pauses ? "pause-replication" : "resume-replication",
                pauses
                        ? "Pauses the link to other regions, to test conflicts."
                        : "Resumes the link to other regions.",
                pauses
                        ? "No write that is made after the command has returned passes the link, in either direction. Both regions keep serving. The pause survives restarts."
                        : "The regions then exchange the writes that they have missed. If both have paused the link, resume it in both.");
        this.pauses = pauses;
        spec().addPositional(region);
    }

    @Override
    int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
        return print(
                client.call(
                        new LinkCall.PauseReplication(
                                Optional.ofNullable(region.getValue()), pauses)),
                asJson,
                answer ->
                        answer.links().stream()
                                .map(link ->
                                        "link to "
                                                + link.region()
                                                + (link.paused() ? ": paused" : ": not paused"))
                                .collect(Collectors.joining(System.lineSeparator())));
    }
}
