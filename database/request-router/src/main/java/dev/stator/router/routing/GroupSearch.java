package dev.stator.router.routing;

import dev.stator.model.table.PartitionDescriptor;
import dev.stator.model.table.TableDescriptor;
import dev.stator.replication.GroupId;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Looks up the partition that a group holds. It does not retry, because the caller has a fallback.
 */
final class GroupSearch implements PendingCall, MetadataCache.Callback<PartitionDescriptor> {
    private final Consumer<Optional<PartitionDescriptor>> then;
    private boolean ended;

    GroupSearch(Consumer<Optional<PartitionDescriptor>> then) {
        this.then = then;
    }

    void start(MetadataCache metadataCache, TableDescriptor table, GroupId group) {
        if (table.partitions().isEmpty()) {
            metadataCache.findGroup(table.id(), group, this);
            // Below feature level 6, MemDS returns all partitions with the table, and has no query
            // by
            // group.
        } else {
            found(
                    table.partitions().stream()
                            .filter(each -> each.groupId() == group.value())
                            .findFirst());
        }
    }

    @Override
    public void found(Optional<PartitionDescriptor> known) {
        if (!ended) {
            ended = true;
            then.accept(known);
        }
    }

    @Override
    public void unavailable() {
        found(Optional.empty());
    }

    @Override
    public void expire() {
        found(Optional.empty());
    }
}
