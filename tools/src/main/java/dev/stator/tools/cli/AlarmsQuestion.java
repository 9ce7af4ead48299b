package dev.stator.tools.cli;

import dev.stator.tools.admin.AdminClient;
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
    String operation() {
        return "ListAlarms";
    }

    @Override
    String body() {
        return "{}";
    }

    @Override
    int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
        String answer = client.ask(operation(), body());
        AlarmLines alarms = AlarmLines.of(answer);
        out.println(asJson ? answer : alarms.forPeople());
        return alarms.isCalm() ? ToolsCommand.OK : ToolsCommand.FAILED;
    }
}
