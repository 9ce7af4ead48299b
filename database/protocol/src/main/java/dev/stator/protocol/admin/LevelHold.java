package dev.stator.protocol.admin;

import dev.stator.model.table.RolloutTable;
import java.util.List;

/** Asks auto-admin whether a rollout holds the feature level, in a way that level 10 knows too. */
public final class LevelHold {
    public static final AdminRequest REQUEST =
            new AdminRequest.ListPartitionsOf("", RolloutTable.NAME, 0);

    private LevelHold() {}

    /** Returns the accounts that have a rollout's table. */
    public static List<String> accountsIn(AdminResponse.Partitions answer) {
        return answer.partitions().stream()
                .map(partition -> partition.owner().accountId())
                .distinct()
                .toList();
    }
}
