package dev.stator.core.operations.api;

import dev.stator.core.transfer.TransferSpec;
import java.util.List;
import java.util.Optional;

/** Creates a table and begins an import into it. */
public record ImportTableRequest(
        CreateTableRequest table, Optional<String> clientToken, TransferSpec.Import spec)
        implements ApiRequest {
    @Override
    public List<String> tableNames() {
        return table.tableNames();
    }
}
