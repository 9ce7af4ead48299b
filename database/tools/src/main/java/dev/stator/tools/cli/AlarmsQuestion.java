package dev.stator.tools.cli;

import dev.stator.model.admin.WatchCall.Alarms;
import dev.stator.model.admin.WatchCall.ListAlarms;
import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.admin.AdminClient.Answered;
import dev.stator.tools.report.AlarmLines;
import java.io.IOException;

/** {@code stator admin alarms}. */
final class AlarmsQuestion extends Question {
    AlarmsQuestion(Terminal terminal) {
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
        Answered<Alarms> told = client.call(new ListAlarms());
        AlarmLines alarms = new AlarmLines(told.answer());
        out.println(asJson ? told.json() : alarms.forPeople());
        return alarms.isCalm() ? ToolsCommand.OK : ToolsCommand.FAILED;
    }
}
