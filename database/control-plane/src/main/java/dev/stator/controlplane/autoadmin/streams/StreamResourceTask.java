package dev.stator.controlplane.autoadmin.streams;

import dev.stator.api.rules.TableChanges;
import dev.stator.controlplane.autoadmin.context.AdminContext;
import dev.stator.controlplane.autoadmin.context.AdminErrors;
import dev.stator.controlplane.autoadmin.context.ClientTask;
import dev.stator.controlplane.autoadmin.context.PolicyChange;
import dev.stator.controlplane.autoadmin.records.ResourcePolicy;
import dev.stator.controlplane.autoadmin.records.StreamRecord;
import dev.stator.controlplane.autoadmin.records.StreamResource;
import dev.stator.controlplane.autoadmin.records.TableRecord;
import dev.stator.model.error.ApiException;
import dev.stator.protocol.admin.AdminRequest.AboutStreamResource;
import dev.stator.protocol.admin.AdminRequest.ChangeStreamPolicy;
import dev.stator.protocol.admin.AdminRequest.ChangeStreamTags;
import dev.stator.protocol.admin.AdminRequest.DescribeStreamPolicy;
import dev.stator.protocol.admin.AdminRequest.ListStreamTags;
import dev.stator.protocol.admin.AdminResponse;
import dev.stator.protocol.encoding.FeatureLevel;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Consumer;

/**
 * Reads or changes the tags or the resource-based policy of a stream. They lie in the item of the
 * table, and are forgotten with the stream. Those of a deleted table's stream can only be read.
 */
final class StreamResourceTask extends ClientTask {
    private final StreamReader streams;
    private final AboutStreamResource request;

    StreamResourceTask(
            AdminContext context,
            StreamReader streams,
            AboutStreamResource request,
            Consumer<AdminResponse> reply) {
        super(context, reply);
        this.streams = streams;
        this.request = request;
    }

    @Override
    public void start() {
        if (records().level() < FeatureLevel.STREAM_RESOURCES) {
            fail(FeatureLevel.NO_STREAM_RESOURCES_YET);
            return;
        }
        try {
            decide(streams.find(request.accountId(), request.stream()));
        } catch (ApiException e) {
            fail(e.error());
        }
    }

    private void decide(StreamReader.FoundStream found) {
        StreamResource current = found.stream().resource();
        switch (request) {
            case ListStreamTags _ -> endUnchanged(new AdminResponse.Tags(current.tags()));
            case DescribeStreamPolicy _ -> endUnchanged(ResourcePolicy.described(current.policy()));
            case ChangeStreamTags asked -> {
                SequencedMap<String, String> tags =
                        TableChanges.retagged(current.tags(), asked.change());
                write(
                        found,
                        new StreamResource(tags, current.policy()),
                        new AdminResponse.Tags(tags));
            }
            case ChangeStreamPolicy asked -> {
                PolicyChange change = new PolicyChange(asked.policy(), asked.expectedRevisionId());
                change.check(current.policy(), "stream " + request.stream().label());
                Optional<ResourcePolicy> changed =
                        change.appliedTo(
                                current.policy(), context().wallMillis(), records().level());
                write(
                        found,
                        changed.map(policy -> new StreamResource(current.tags(), policy))
                                .orElse(current),
                        change.answer(current.policy(), changed));
            }
        }
    }

    private void write(
            StreamReader.FoundStream found, StreamResource wanted, AdminResponse answer) {
        TableRecord before =
                tables().find(found.table().id())
                        .orElseThrow(() -> new ApiException(AdminErrors.STREAM_OF_DELETED_TABLE));
        AdminErrors.checkEstablished(before);
        if (wanted.equals(found.stream().resource())) {
            endUnchanged(answer);
            return;
        }
        List<StreamRecord> all =
                before.streams().stream()
                        .map(stream ->
                                stream.label().equals(request.stream().label())
                                        ? stream.with(wanted)
                                        : stream)
                        .toList();
        if (all.stream().mapToInt(stream -> stream.resource().sizeBytes()).sum()
                > StreamResource.TABLE_BYTES_MAX) {
            throw new ApiException(AdminErrors.STREAM_RESOURCES_TOO_LARGE);
        }
        TableRecord after = before.withStreams(all);
        if (beginWriting()) {
            tables().replace(before, after, commit -> committed(commit, after, answer));
        }
    }
}
