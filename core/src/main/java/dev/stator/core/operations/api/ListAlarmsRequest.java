package dev.stator.core.operations.api;

import java.util.List;

/** Asks for the alarms of all nodes. Only operators have this operation. */
public record ListAlarmsRequest() implements ApiRequest {
    @Override
    public List<String> tableNames() {
        return List.of();
    }
}
