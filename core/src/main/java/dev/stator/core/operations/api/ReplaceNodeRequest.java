package dev.stator.core.operations.api;

import java.util.List;

/**
 * Lets a node that is dead lose its replicas to others at once. No operation of the service:
 * operators' own.
 */
public record ReplaceNodeRequest(String nodeName) implements ApiRequest {
    @Override
    public List<String> tableNames() {
        return List.of();
    }
}
