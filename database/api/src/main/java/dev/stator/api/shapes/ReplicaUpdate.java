package dev.stator.api.shapes;

import dev.stator.model.table.ReplicaOverrides;

/** One action of UpdateTable's ReplicaUpdates. */
public record ReplicaUpdate(Kind kind, String region, ReplicaOverrides overrides) {
    public enum Kind {
        CREATE,
        UPDATE,
        DELETE,
        DISASSOCIATE
    }

    public ReplicaUpdate(Kind kind, String region) {
        this(kind, region, ReplicaOverrides.NONE);
    }
}
