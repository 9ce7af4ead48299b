package dev.stator.tools.cli;

import dev.stator.interchange.command.ExplainOptions;
import dev.stator.model.admin.PolicyCall.AccessExplanation;
import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.admin.AdminClient.Answered;
import java.io.IOException;

/** {@code stator admin explain}. */
final class ExplainCommand extends AdminSubcommand {
    private final ExplainOptions options =
            new ExplainOptions(true, "that of this command", "that of this command");

    ExplainCommand(Terminal terminal) {
        super(
                terminal,
                "explain",
                "Says why policies allow or deny a request.",
                "The router decides on the request, and does not run it. For each action and resource, the command prints the deciding statement, the condition keys that were consulted, and why other statements do not apply.");
        exitCodes(
                "The policies allow the request.",
                "They deny it, the request is invalid, or the command failed.");
        options.addTo(spec());
    }

    @Override
    int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
        Answered<AccessExplanation> answered = client.call(options.call());
        print(answered, asJson, ExplainOptions::asText);
        return ExplainOptions.isAllowed(answered.answer()) ? ToolsCommand.OK : ToolsCommand.FAILED;
    }
}
