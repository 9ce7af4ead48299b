package dev.stator.tools.cli;

import dev.stator.tools.admin.AdminClient;
import dev.stator.tools.report.ThrottlingTable;
import java.io.IOException;

/** {@code stator admin throttling}. */
final class ThrottlingCommand extends AdminSubcommand {
    private final ThrottlingOptions options = new ThrottlingOptions();

    ThrottlingCommand(Terminal terminal) {
        super(
                terminal,
                "throttling",
                "Shows or changes the throttling mode, its limits, and account quotas.",
                "Without arguments it changes nothing. Changes are stored in the cluster, and take effect within a few seconds. At most 1,000 accounts can have quotas of their own.",
                "An account's first change copies the default quotas to it. A table that is already above a quota keeps its capacity, and can lower it. The flags for units take 1 to 1,000,000,000.",
                "Restores, imports, time to live, stream reads and internal traffic consume no capacity. The limits of partitions apply only in the cluster's mode, and not by a table's tag. Throttling needs feature level 9.");
        options.addTo(spec());
    }

    @Override
    int run(AdminClient client, boolean asJson) throws IOException, InterruptedException {
        return print(client.call(options.request()), asJson, ThrottlingTable::of);
    }
}
