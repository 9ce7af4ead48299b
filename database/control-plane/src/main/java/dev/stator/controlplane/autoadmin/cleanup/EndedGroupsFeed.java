package dev.stator.controlplane.autoadmin.cleanup;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.messages.Address;
import dev.stator.protocol.messages.MetadataMessage.GroupsEnded;
import dev.stator.protocol.partitions.GroupRanges;
import java.util.concurrent.TimeUnit;

/** Tells nodes which groups have ended, page by page, so that they can forget those groups. */
public final class EndedGroupsFeed {
    /** How long one page is sent. Every shard of a node reports once in that time. */
    private static final long PAGE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final AdminContext context;
    private GroupsEnded page = new GroupsEnded(GroupRanges.NONE);
    private long pagedAtNanos;

    public EndedGroupsFeed(AdminContext context) {
        this.context = context;
        this.pagedAtNanos = context.nowNanos() - PAGE_NANOS;
    }

    /** Answers a shard that has reported its replicas. The records must be loaded. */
    public void sendTo(Address shard) {
        if (context.records().level() < FeatureLevel.GROUPS_END) {
            return;
        }
        if (context.nowNanos() - pagedAtNanos >= PAGE_NANOS) {
            pagedAtNanos = context.nowNanos();
            page = new GroupsEnded(context.tables().nextEnded());
        }
        if (!page.groups().ranges().isEmpty()
                && context.records().nodes().find(shard.node()).isPresent()) {
            context.send(shard, page);
            if (shard.instance() == 0) {
                context.send(Address.admin(shard.node()), page);
            }
        }
    }
}
