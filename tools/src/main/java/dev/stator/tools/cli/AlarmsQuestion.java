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
                "Lists the alarms of all nodes, also without a quorum. Exits with 0 only if every node says that none fires.");
    }

    @Override
    int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
        Answered<Alarms> told = client.call(new ListAlarms());
        AlarmLines alarms = new AlarmLines(told.answer());
        out.println(asJson ? told.json() : alarms.forPeople());
        return alarms.isCalm() ? ToolsCommand.OK : ToolsCommand.FAILED;
    }
}
