package dev.stator.storagenode.partition;

import dev.stator.protocol.items.PartitionRequest;
import dev.stator.protocol.items.PartitionResponse;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The requests to a {@link ScriptedCluster}, in their order, with their answers. */
final class History {
    private final List<Operation> operations = new ArrayList<>();

    /** One request. */
    static final class Operation {
        final int id;
        final PartitionRequest<?> request;

        /** Up to where the replica that got the request had taken the log. */
        final long takenLsn;

        boolean hasGivenUp;
        @Nullable PartitionResponse response;

        /** Up to where the log was committed when the answer was given. */
        long committedLsn;

        Operation(int id, PartitionRequest<?> request, long takenLsn) {
            this.id = id;
            this.request = request;
            this.takenLsn = takenLsn;
        }

        @Override
        public String toString() {
            return "operation " + id + " " + request + " answered " + response;
        }
    }

    Operation invoked(PartitionRequest<?> request, long takenLsn) {
        operations.add(new Operation(operations.size(), request, takenLsn));
        return operations.getLast();
    }

    int size() {
        return operations.size();
    }

    List<Operation> operations() {
        return operations;
    }
}
