package dev.stator.controlplane.autoadmin.streams;

import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.context.AdminErrors;
import dev.stator.controlplane.autoadmin.records.StreamRecord;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.error.ApiException;
import dev.stator.model.table.TableDescriptor;
import dev.stator.protocol.admin.AdminRequest;
import dev.stator.protocol.admin.AdminRequest.DescribeStream;
import dev.stator.protocol.admin.AdminRequest.ListStreams;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import dev.stator.protocol.streams.StreamDescriptor;
import dev.stator.protocol.streams.StreamName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Describes and lists streams, including those of dropped tables. The streams of one account may
 * lie in many items, so it answers from the records in memory after confirming the leadership.
 */
final class StreamReader {
    private static final Comparator<StreamName> OLDEST_FIRST =
            Comparator.comparing(StreamName::tableName).thenComparing(StreamName::label);
    private static final Comparator<StreamName> NEWEST_FIRST =
            Comparator.comparing(StreamName::tableName)
                    .thenComparing(StreamName::label, Comparator.reverseOrder());

    private final AdminContext context;
    private final StreamRetention retention;

    StreamReader(AdminContext context, StreamRetention retention) {
        this.context = context;
        this.retention = retention;
    }

    /** The readable part of a stream, and the record of its table, which may be a dropped table. */
    record FoundStream(TableRecord table, StreamRecord stream) {
        StreamDescriptor described() {
            return stream.describe(table.table());
        }
    }

    /**
     * Answers the request that routers send below feature level 6, or just after a node of such a
     * level has redirected them.
     */
    void describe(DescribeStream request, Consumer<AdminResponse> reply) {
        ask(
                reply,
                () ->
                        new AdminResponse.Stream(
                                find(request.accountId(), request.stream()).described()));
    }

    void describe(
            AdminRequest.DescribeStreamShards request,
            Consumer<StreamDescriptor> described,
            Consumer<AdminResponse> reply) {
        ask(
                reply,
                () -> {
                    FoundStream found = find(request.accountId(), request.stream());
                    StreamDescriptor stream = found.described().narrowedTo(request.choice());
                    described.accept(stream);
                    OptionalLong since = context.records().clusterLevel().namedSinceMillis();
                    if (found.stream().hasEnds()) {
                        return new AdminResponse.StreamWithEnds(stream, since.orElseThrow());
                    }
                    return since.isPresent()
                            ? new AdminResponse.NamedStream(stream, since.getAsLong())
                            : new AdminResponse.Stream(stream);
                });
    }

    void describe(AdminRequest.DescribeAccess request, Consumer<AdminResponse> reply) {
        StreamName name = new StreamName(request.tableName(), request.streamLabel().orElseThrow());
        ask(
                reply,
                () -> {
                    FoundStream found =
                            streams(request.accountId(), Optional.of(name.tableName())).get(name);
                    return found == null
                            ? AdminResponse.Access.MISSING
                            : found.table().access(found.stream());
                });
    }

    /**
     * Finds a stream among the records in memory.
     *
     * @throws ApiException if no stream has that name
     */
    FoundStream find(String accountId, StreamName name) {
        FoundStream found = streams(accountId, Optional.of(name.tableName())).get(name);
        if (found == null) {
            throw new ApiException(AdminErrors.noStream(name));
        }
        return found;
    }

    void list(ListStreams request, Consumer<AdminResponse> reply) {
        ask(
                reply,
                () -> {
                    NavigableMap<StreamName, FoundStream> all =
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

    /**
     * Returns the order of a listing. It follows the feature level, because during an upgrade
     * leaders of two versions may answer the pages of one listing.
     */
    private Comparator<StreamName> order() {
        return context.records().level() < FeatureLevel.NEWEST_STREAM_FIRST
                ? OLDEST_FIRST
                : NEWEST_FIRST;
    }

    private NavigableMap<StreamName, FoundStream> streams(
            String accountId, Optional<String> tableName) {
        NavigableMap<StreamName, FoundStream> streams = new TreeMap<>(order());
        for (TableRecord dropped : context.tables().dropped()) {
            collect(dropped, accountId, tableName, streams);
        }
        for (TableRecord record : context.tables().tablesOf(accountId)) {
            collect(record, accountId, tableName, streams);
        }
        return streams;
    }

    private void collect(
            TableRecord record,
            String accountId,
            Optional<String> tableName,
            NavigableMap<StreamName, FoundStream> streams) {
        TableDescriptor table = record.table();
        if (!table.accountId().equals(accountId)
                || !tableName.orElse(table.name()).equals(table.name())) {
            return;
        }
        for (StreamRecord stream : retention.kept(record)) {
            streams.put(stream.name(table), new FoundStream(record, stream));
        }
    }

    private void ask(Consumer<AdminResponse> reply, Supplier<AdminResponse> answer) {
        context.answerAsLeader(() -> answerOrRefusal(answer), reply);
    }

    private static AdminResponse answerOrRefusal(Supplier<AdminResponse> answer) {
        try {
            return answer.get();
        } catch (ApiException e) {
            return new AdminResponse.Failed(e.error());
        }
    }
}
