package dev.stator.tools.cli;

import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.report.ThrottlingTable;
import java.io.IOException;

/** {@code stator admin throttling}. */
final class ThrottlingQuestion extends Question {
    private final ThrottlingOptions options = new ThrottlingOptions();

    ThrottlingQuestion(Terminal terminal) {
        super(
                terminal,
                "throttling",
                "Shows or changes throttling: its mode, its limits, and the quotas of accounts.");
        options.addTo(spec());
    }

    @Override
    int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
        return print(client.call(options.request()), asJson, ThrottlingTable::of);
    }
}
