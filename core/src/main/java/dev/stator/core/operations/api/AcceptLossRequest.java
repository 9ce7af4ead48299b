package dev.stator.core.operations.api;

import java.util.List;

/** Gives up a lost backup, or the lost moments of a table. Only operators have this operation. */
public record AcceptLossRequest(String id) implements ApiRequest {
    @Override
    public List<String> tableNames() {
        return List.of();
    }
}
