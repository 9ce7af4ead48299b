package dev.stator.tools.cli;

import dev.stator.interchange.DisplayText;
import dev.stator.model.admin.TestCall;
import dev.stator.tools.admin.AdminClient;
import java.io.IOException;

/** {@code stator reset}: returns the caller's account to the seed. */
final class ResetCommand extends AdminSubcommand {
    ResetCommand(Terminal terminal) {
        super(
                terminal,
                "reset",
                "Returns an account to the seed.",
                "It deletes the tables, streams, triggers and backups of the access key's account, even protected ones, and loads the seed again if there is one. The server must run with --in-memory or --allow-reset.");
        exitCodes("The account is reset.", "The server has refused, or cannot be reached.");
    }

    @Override
    int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
        return print(
                client.call(new TestCall.ResetAccount()),
                asJson,
                account ->
                        "account %s is reset, and has %s"
                                .formatted(
                                        account.accountId(),
                                        DisplayText.counted(account.tables(), "table")));
    }
}
