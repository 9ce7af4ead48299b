package dev.stator.core.operations.api;

import java.util.Optional;
import dev.stator.core.transfer.TransferSpec;
import java.util.List;

/** Creates a table and begins an import into it. */
public record ImportTableRequest(
        CreateTableRequest table, Optional<String> clientToken, TransferSpec.Import spec)
        implements ApiRequest {
    @Override
    public List<String> tableNames() {
        return table.tableNames();
    }
}
