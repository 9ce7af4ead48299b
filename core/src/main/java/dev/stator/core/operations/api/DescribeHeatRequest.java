package dev.stator.core.operations.api;

import dev.stator.core.wire.AdminMessage.AdminRequest;
import java.util.List;

/** An operator asks for the requests of partitions over time. */
public record DescribeHeatRequest(AdminRequest.DescribeHeat question) implements ApiRequest {
    @Override
    public List<String> tableNames() {
        return List.of();
    }
}
