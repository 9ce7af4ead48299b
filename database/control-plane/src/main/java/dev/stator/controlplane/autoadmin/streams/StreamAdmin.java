package dev.stator.controlplane.autoadmin.streams;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.messages.IndexMessage.TableDefined;
import dev.stator.protocol.streams.StreamShardChoice;
import dev.stator.replication.GroupId;
import java.util.function.Consumer;

/**
 * The streams of all tables during one term: takes requests about them, and rolls over and expires
 * their shards.
 */
public final class StreamAdmin {
    private final AdminContext context;
    private final StreamRetention retention;
    private final StreamShardRollover rollover;
    private final StreamReader reader;

    public StreamAdmin(AdminContext context) {
        this.context = context;
        this.retention = new StreamRetention(context);
        this.rollover = new StreamShardRollover(context);
        this.reader = new StreamReader(context, retention);
    }

    public void describe(AdminRequest.DescribeStream request, Consumer<AdminResponse> reply) {
        reader.describe(request, reply);
    }

    public void describe(AdminRequest.DescribeStreamShards request, Consumer<AdminResponse> reply) {
        reader.describe(
                request,
                stream -> {
                    if (request.choice() instanceof StreamShardChoice.OfGroup(long groupId)) {
                        rollover.query(stream, new GroupId(groupId));
                    }
                },
                reply);
    }

    public void describe(AdminRequest.DescribeAccess request, Consumer<AdminResponse> reply) {
        reader.describe(request, reply);
    }

    public void list(AdminRequest.ListStreams request, Consumer<AdminResponse> reply) {
        reader.list(request, reply);
    }

    public void request(AdminRequest.AboutStreamResource request, Consumer<AdminResponse> reply) {
        context.submit(new StreamResourceTask(context, reader, request, reply), reply);
    }

    /** Handles a partition's answer, which names its latest stream shard. */
    public void defined(TableDefined answer) {
        if (context.tables().tableOf(answer.group()).isPresent()) {
            rollover.defined(answer);
        }
    }

    /** Called with every tick, once the records are loaded. */
    public void advance() {
        retention.enforce();
        rollover.advance();
    }
}
