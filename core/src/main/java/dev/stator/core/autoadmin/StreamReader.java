package dev.stator.core.autoadmin;

import dev.stator.core.wire.AdminMessage.AdminRequest;
import dev.stator.core.wire.AdminMessage.AdminRequest.DescribeStream;
import dev.stator.core.wire.AdminMessage.AdminRequest.ListStreams;
import dev.stator.core.wire.AdminMessage.AdminResponse;
import dev.stator.core.wire.StreamDescriptor;
import dev.stator.core.wire.StreamName;
import dev.stator.model.table.TableDescriptor;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Tells of streams, those of dropped tables too. Answers from the records of tables, once they are
 * certain that this auto-admin still leads: streams of one account may be in many items.
 */
final class StreamReader {
    private static final Comparator<StreamName> ORDER =
            Comparator.comparing(StreamName::tableName).thenComparing(StreamName::label);

    private final TableRecords records;
    private final StreamRetention retention;

    StreamReader(TableRecords records, StreamRetention retention) {
        this.records = records;
        this.retention = retention;
    }

    void describe(DescribeStream request, Consumer<AdminResponse> reply) {
        ask(reply, () -> find(request.accountId(), request.stream(), whole -> whole));
    }

    void describe(AdminRequest.DescribeShards request, Consumer<AdminResponse> reply) {
        ask(
                reply,
                () ->
                        find(
                                request.accountId(),
                                request.stream(),
                                whole -> whole.narrowedTo(request.choice())));
    }

    private AdminResponse find(
            String accountId, StreamName name, UnaryOperator<StreamDescriptor> narrow) {
        StreamDescriptor found = streams(accountId, Optional.of(name.tableName())).get(name);
        return found == null
                ? new AdminResponse.Failed(AdminErrors.noStream(name))
                : new AdminResponse.Stream(narrow.apply(found));
    }

    void list(ListStreams request, Consumer<AdminResponse> reply) {
        ask(
                reply,
                () -> {
                    NavigableMap<StreamName, StreamDescriptor> all =
                            streams(request.accountId(), request.tableName());
                    Optional<StreamName> after = request.startAfter();
                    List<StreamName> names =
                            new ArrayList<>(
                                    (after.isPresent() ? all.tailMap(after.get(), false) : all)
                                            .keySet());
                    boolean more = names.size() > request.limit();
                    return new AdminResponse.StreamNames(
                            more ? names.subList(0, request.limit()) : names, more);
                });
    }

    private NavigableMap<StreamName, StreamDescriptor> streams(
            String accountId, Optional<String> tableName) {
        NavigableMap<StreamName, StreamDescriptor> streams = new TreeMap<>(ORDER);
        for (TableRecord dropped : records.dropped()) {
            collect(dropped, accountId, tableName, streams);
        }
        for (TableRecord record : records.tablesOf(accountId)) {
            collect(record, accountId, tableName, streams);
        }
        return streams;
    }

    private void collect(
            TableRecord record,
            String accountId,
            Optional<String> tableName,
            NavigableMap<StreamName, StreamDescriptor> streams) {
        TableDescriptor table = record.table();
        if (!table.accountId().equals(accountId)
                || !tableName.orElse(table.name()).equals(table.name())) {
            return;
        }
        for (StreamRecord stream : retention.kept(record)) {
            streams.put(stream.name(table), stream.describe(table));
        }
    }

    private void ask(Consumer<AdminResponse> reply, Supplier<AdminResponse> answer) {
        AdminResponse nothingDone = new AdminResponse.NotLeader(Optional.empty());
        records.confirm(
                () -> reply.accept(records.isLoaded() ? answer.get() : nothingDone),
                () -> reply.accept(nothingDone));
    }
}
