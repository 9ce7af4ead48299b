package dev.stator.tools.cli;

import dev.stator.model.admin.MonitorCall.Alarms;
import dev.stator.model.admin.MonitorCall.ListAlarms;
import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.admin.AdminClient.Answered;
import dev.stator.tools.report.AlarmLines;
import java.io.IOException;

/** {@code stator admin alarms}. */
final class AlarmsCommand extends AdminSubcommand {
    AlarmsCommand(Terminal terminal) {
        super(
                terminal,
                "alarms",
                "Lists the alarms of all nodes.",
                "It works without a quorum. It also lists the alarms that have ended since each node started. docs/reference/alarms.md says what to do about each. A node lists 20 alarms of one kind, and sums up the rest.");
        exitCodes(
                "Every node answers, and no alarm fires.",
                "An alarm fires, or a node does not answer.");
    }

    @Override
    int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
        Answered<Alarms> response = client.call(new ListAlarms());
        AlarmLines alarms = new AlarmLines(response.answer());
        out.println(asJson ? response.json() : alarms.asText());
        return alarms.isClear() ? ToolsCommand.OK : ToolsCommand.FAILED;
    }
}
