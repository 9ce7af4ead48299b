package dev.stator.core.autoadmin;

import dev.stator.core.wire.AdminMessage.AdminRequest;
import dev.stator.core.wire.AdminMessage.AdminResponse;
import dev.stator.core.wire.IndexMessage.TableDefined;
import java.util.function.Consumer;

/** The streams of all tables during one tenure: takes requests about them, and ages them. */
final class StreamAdmin {
    private final AdminContext context;
    private final StreamRetention retention;
    private final StreamShardRollover rollover;
    private final StreamReader reader;

    StreamAdmin(AdminContext context) {
        this.context = context;
        this.retention = new StreamRetention(context);
        this.rollover = new StreamShardRollover(context);
        this.reader = new StreamReader(context, retention);
    }

    void describe(AdminRequest.DescribeStream request, Consumer<AdminResponse> reply) {
        reader.describe(request, reply);
    }

    void describe(AdminRequest.DescribeShards request, Consumer<AdminResponse> reply) {
        reader.describe(request, reply);
    }

    void list(AdminRequest.ListStreams request, Consumer<AdminResponse> reply) {
        reader.list(request, reply);
    }

    void request(AdminRequest.AboutStreamResource request, Consumer<AdminResponse> reply) {
        context.submit(new StreamResourceTask(context, reader, request, reply), reply);
    }

    /** Takes a partition's answer, which names its latest stream shard. */
    void defined(TableDefined answer) {
        if (context.tables().tableOf(answer.group()).isPresent()) {
            rollover.defined(answer);
        }
    }

    /** Called with every tick, once the records are loaded. */
    void advance() {
        retention.enforce();
        rollover.advance();
    }
}
